package io.coordkit.saga;

import io.coordkit.saga.internal.SagaNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects one page of sagas for {@link SagaAdmin#list}. A page has 100 sagas by default. Immutable. */
public final class SagaQuery {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;

    private final Set<SagaState> states;
    private final boolean onlyAttention;
    private final @Nullable String name;
    private final Duration minAge;
    private final String after;
    private final int limit;

    private SagaQuery(
            Set<SagaState> states,
            boolean onlyAttention,
            @Nullable String name,
            Duration minAge,
            String after,
            int limit) {
        this.states = states;
        this.onlyAttention = onlyAttention;
        this.name = name;
        this.minAge = minAge;
        this.after = after;
        this.limit = limit;
    }

    /** Selects all stored sagas. */
    public static SagaQuery all() {
        return new SagaQuery(Set.copyOf(SagaState.values()), false, null, Duration.ZERO, "", DEFAULT_LIMIT);
    }

    /** Selects the sagas that have not finished. */
    public static SagaQuery open() {
        return all().inStates(SagaState.RUNNING, SagaState.COMPENSATING);
    }

    /**
     * Selects the sagas that wait for an operator. This can include a finished saga, if one of its calls succeeded
     * after an operator had resolved that call.
     */
    public static SagaQuery needingAttention() {
        return new SagaQuery(all().states, true, null, Duration.ZERO, "", DEFAULT_LIMIT);
    }

    /** Returns this query for sagas in one of these states. Give at least one. */
    public SagaQuery inStates(SagaState... wanted) {
        if (wanted.length == 0) {
            throw new IllegalArgumentException("At least one state must be given");
        }
        return new SagaQuery(Set.copyOf(List.of(wanted)), onlyAttention, name, minAge, after, limit);
    }

    /** Returns this query for the sagas of the definitions with this name. */
    public SagaQuery named(String definition) {
        return new SagaQuery(
                states, onlyAttention, SagaNames.name("The name of a saga", definition), minAge, after, limit);
    }

    /** Returns this query for sagas that were started at least this long ago. */
    public SagaQuery olderThan(Duration age) {
        if (age.isNegative() || age.toDays() > 36_500) {
            throw new IllegalArgumentException("age must be from zero to 100 years, was " + age);
        }
        return new SagaQuery(states, onlyAttention, name, age, after, limit);
    }

    /**
     * Returns this query for a later page. Pass {@link SagaAdmin.Page#next} of the previous page, or an empty string
     * for the first page.
     */
    public SagaQuery after(String next) {
        return new SagaQuery(states, onlyAttention, name, minAge, next, limit);
    }

    /** Returns this query with another size of the page, from 1 to 1,000. */
    public SagaQuery limit(int sagas) {
        if (sagas < 1 || sagas > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be from 1 to " + MAX_LIMIT + ", was " + sagas);
        }
        return new SagaQuery(states, onlyAttention, name, minAge, after, sagas);
    }

    /** The selected states. */
    public Set<SagaState> states() {
        return states;
    }

    /** Whether only sagas that need attention are selected. */
    public boolean onlyAttention() {
        return onlyAttention;
    }

    /** The selected name; empty for all names. */
    public Optional<String> name() {
        return Optional.ofNullable(name);
    }

    /** The minimum time since the start of a selected saga; see {@link #olderThan}. */
    public Duration minAge() {
        return minAge;
    }

    /** Where the page begins; empty for the first page. */
    public String after() {
        return after;
    }

    /** The size of the page. */
    public int limit() {
        return limit;
    }
}
