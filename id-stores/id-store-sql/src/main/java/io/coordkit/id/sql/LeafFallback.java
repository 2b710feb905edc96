package io.coordkit.id.sql;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table {@code id_generator}, if the user has chosen no table. A tag that has only a row in {@code leaf_alloc} uses
 * that row, because a second counter would collide with a Leaf server that still runs. Thread-safe.
 *
 * <p>As soon as the tag has a row in {@code id_generator}, that row is used. So all processes agree on the table.
 */
final class LeafFallback implements RangeTable {
    private static final Logger log = LoggerFactory.getLogger(LeafFallback.class);

    private final RangeTable classic;
    private final SqlClient.Start<? extends RangeTable> leaf;
    private final TableCatalog tables;
    private final OtherCounters others;
    private final Set<String> inClassic = ConcurrentHashMap.newKeySet();
    private final Map<String, RangeTable> inLeaf = new ConcurrentHashMap<>();

    LeafFallback(RangeTable classic, SqlClient.Start<? extends RangeTable> leaf, TableCatalog tables) {
        this.classic = classic;
        this.leaf = leaf;
        this.tables = tables;
        this.others = new OtherCounters(tables, SqlRangeTable.ID_GENERATOR);
    }

    @Override
    public Set<RangeGuarantee> guarantees() {
        return classic.guarantees();
    }

    @Override
    public QualifiedTable table() {
        return classic.table();
    }

    @Override
    public Optional<IdRange> take(SqlSession session, String tag, long wanted, long startAbove, long limit)
            throws SQLException {
        return tableOf(session, tag).take(session, tag, wanted, startAbove, limit);
    }

    @Override
    public boolean giveBack(SqlSession session, String tag, IdRange tail) throws SQLException {
        return inLeaf.getOrDefault(tag, classic).giveBack(session, tag, tail);
    }

    @Override
    public Optional<RangeCounter> counter(SqlSession session, String tag) throws SQLException {
        Optional<RangeCounter> own = classic.counter(session, tag);
        // The empty tag only probes the table.
        return own.isPresent() || tag.isEmpty() ? own : tableOf(session, tag).counter(session, tag);
    }

    private RangeTable tableOf(SqlSession session, String tag) throws SQLException {
        if (inClassic.contains(tag) || classic.counter(session, tag).isPresent()) {
            inClassic.add(tag);
            inLeaf.remove(tag);
        } else if (!inLeaf.containsKey(tag) && others.isOnlyInLeaf(session, tag)) {
            inLeaf.put(tag, openLeaf(session, tag));
            log.info("IDs '{}': this sequence uses its row in Leaf's table leaf_alloc", tag);
        }
        return inLeaf.getOrDefault(tag, classic);
    }

    private RangeTable openLeaf(SqlSession session, String tag) throws SQLException {
        try {
            return leaf.run(session, tables);
        } catch (SQLException e) {
            if (OtherCounters.isTemporary(e)) {
                throw e;
            }
            throw IdUnavailableException.lasting(
                    tag,
                    "its counter is in table leaf_alloc, which this account cannot update. Grant UPDATE on that table."
                            + " Or stop Leaf, and set coordkit.ids." + tag + ".table=id-generator. Cause: "
                            + SqlFailureKind.reason(e));
        }
    }
}
