package io.coordkit.id.sql;

import io.coordkit.CoordException;
import io.coordkit.CoordException.Kind;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.sql.RangeNumbering.Shared;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.jdbc.internal.source.DriverLogin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import javax.sql.DataSource;

/**
 * Allocates ranges of IDs from several independent databases, so that IDs are available even if some of them are down.
 * Each database has a number from 1 to a fixed limit. The databases take turns: with a limit of 4, database 1 allocates
 * the 1st, 5th and 9th range. Each database uses its own table {@code id_generator}.
 *
 * <p><b>Promised:</b> no ID is in two ranges, even if the ranges come from different databases or a database was added
 * later. Ranges are available as long as one database answers.
 *
 * <p><b>Not promised:</b> the ranges do not ascend. Calls use one database after the other, and a database that is new
 * or was down allocates lower IDs than the others. Generators that promise a strict order reject this allocator.
 *
 * <p><b>Settings that must never change:</b> the limit, the step (the number of IDs per range) and the number of each
 * database. They must also be the same in all clients. To detect a mistake, the column {@code step} of each row holds
 * the limit multiplied by the step. If a row in any reachable database has another value, calls for this tag fail.
 *
 * <p>After a failure, a database is not used for 1 s. With each further failure this pause doubles, up to 32 s. The
 * database is used earlier if no other one answers. Set short timeouts in the data sources, because a call waits for a
 * database that hangs before it tries the next one.
 *
 * <p>Thread-safe. Databases can be added at any time. The scheme is from Didi's TinyID (2018).
 */
public final class SqlRangeGroup implements RangeAllocator, CounterSource {

    private final int limit;
    private final SqlRangeOptions options;
    private final LongSupplier ticker;
    private final List<GroupMember> members = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicInteger> turns = new ConcurrentHashMap<>();

    /** For each tag, the last ID in the other ID tables of each checked database. The greatest one binds them all. */
    private final Map<String, Map<GroupMember, Long>> checkedTags = new ConcurrentHashMap<>();

    private volatile boolean closed;

    SqlRangeGroup(int limit, SqlRangeOptions options, LongSupplier ticker) {
        this.limit = limit;
        this.options = options;
        this.ticker = ticker;
    }

    /**
     * Creates a group without databases.
     *
     * @param limit the greatest number of databases that there can ever be, 1 to 1,024. A high limit has no
     *     disadvantage except larger IDs
     * @param options the options for each database. All ranges have the size {@code step}, and the table must be
     *     {@code ID_GENERATOR}
     */
    public static SqlRangeGroup of(int limit, SqlRangeOptions options) {
        SegmentSetting.DATABASES.check("limit", limit);
        if (options.table() != SqlRangeTable.ID_GENERATOR) {
            throw new IllegalArgumentException("several databases need the table "
                    + SqlRangeTable.ID_GENERATOR.settingName() + ", not "
                    + options.table().settingName());
        }
        return new SqlRangeGroup(limit, options, System::nanoTime);
    }

    /**
     * Adds a database, which may be down at the moment. For a tag without a row, the database starts with the lowest
     * IDs. If the tag already has IDs from a time when there was only one database, create its row first as described
     * in {@link SqlRangeAllocator}. Otherwise old IDs repeat.
     *
     * @param number 1 to the limit; the same for this database in every process
     * @throws IllegalArgumentException if the number is out of range or already used
     */
    public SqlRangeGroup add(int number, DataSource dataSource) {
        return add(number, IdDatabase.of(dataSource, Optional.empty()));
    }

    /** As {@link #add(int, DataSource)}, with the table in the given schema, which must exist. */
    public SqlRangeGroup add(int number, DataSource dataSource, String schema) {
        return add(number, IdDatabase.of(dataSource, Optional.of(schema)));
    }

    /** As {@link #add(int, DataSource)}, but opens a new connection for each range. */
    public SqlRangeGroup add(int number, String jdbcUrl, Properties properties) {
        return add(number, IdDatabase.at(jdbcUrl, DriverLogin.of(properties), Optional.empty(), PartContext.alone()));
    }

    synchronized SqlRangeGroup add(int number, IdDatabase database) {
        if (number < 1 || number > limit) {
            throw new IllegalArgumentException("number must be between 1 and " + limit + ", was " + number);
        }
        if (members.stream().anyMatch(member -> member.number() == number)) {
            throw new IllegalArgumentException("number " + number + " is already used by another database");
        }
        Shared numbering = new Shared(options.step(), number, limit);
        members.add(new GroupMember(number, database, CounterTable.classic(numbering, options.createTable()), ticker));
        return this;
    }

    /** Returns the empty set, because the ranges do not ascend, have a fixed size and cannot be returned. */
    @Override
    public Set<RangeGuarantee> guarantees() {
        return Set.of();
    }

    @Override
    public IdRange allocate(String tag, long wanted) {
        return allocate(tag, wanted, 0, Long.MAX_VALUE);
    }

    /** Internal: applications should not call this method. */
    @Override
    public Optional<IdRange> allocateAbove(String tag, long wanted, long last, long idLimit) {
        return Optional.of(allocate(tag, wanted, last, idLimit));
    }

    private IdRange allocate(String tag, long wanted, long last, long idLimit) {
        IdTags.require(tag);
        if (closed) {
            throw new IdUnavailableException(Kind.REFUSED, tag, "the allocator is closed", null);
        }
        Map<GroupMember, Long> checked = checkedTags.computeIfAbsent(tag, any -> new ConcurrentHashMap<>());
        // Checks all databases, because the next one in turn may have no row yet. One that is down is asked again.
        members.stream()
                .filter(member -> !checked.containsKey(member))
                .forEach(member -> member.requireMatchingSettings(tag).ifPresent(id -> checked.put(member, id)));
        long startAbove = checked.values().stream().reduce(last, Math::max);
        CoordException failure = null;
        for (GroupMember member : inTurn(tag)) {
            try {
                return member.allocate(tag, wanted, startAbove, idLimit);
            } catch (SettingsMismatchException e) {
                checkedTags.remove(tag);
                throw e; // with wrong settings, the other databases could return IDs that other clients already have
            } catch (CoordException e) {
                failure = failure == null ? e : failure;
                if (Thread.currentThread().isInterrupted()) {
                    break;
                }
            }
        }
        throw new IdUnavailableException(
                tag,
                "none of " + members.size() + " databases allocated a range"
                        + (failure == null ? "" : ": " + failure.getMessage()),
                failure);
    }

    /**
     * Always returns false. A row records where its next range starts, but not where the last one ended, so no IDs can
     * be returned.
     */
    @Override
    public boolean giveBack(String tag, IdRange tail) {
        IdTags.require(tag);
        return false;
    }

    /** For Coordkit's tools. Not for applications: this method may change in any release. */
    @Override
    public List<RangeCounter> counters(String tag) {
        return members.stream().flatMap(member -> member.counter(tag).stream()).toList();
    }

    /** Internal: applications should not call this method. */
    @Override
    public boolean lacksCounter(String tag) {
        return counters(tag).size() < members.size();
    }

    /** Internal: applications should not call this method. */
    @Override
    public int interleavedCounters() {
        return limit;
    }

    @Override
    public void close() {
        closed = true;
        members.forEach(GroupMember::close);
    }

    /**
     * All databases in the order in which to try them. Each call starts with another database. Those that failed
     * recently come last.
     */
    private List<GroupMember> inTurn(String tag) {
        List<GroupMember> order = new ArrayList<>(members);
        Collections.rotate(
                order, -turns.computeIfAbsent(tag, any -> new AtomicInteger()).getAndIncrement());
        order.sort(Comparator.comparing(GroupMember::isBackingOff));
        return order;
    }
}
