package io.coordkit.jdbc.internal.choice;

import java.util.stream.Stream;

/** A set of {@link Fact}s. One is built for each borrowed connection, so it is only a number. Immutable. */
public final class Facts {
    public static final Facts NONE = new Facts(0);

    private final long bits;

    private Facts(long bits) {
        this.bits = bits;
    }

    public boolean has(Fact fact) {
        return (bits & bit(fact)) != 0;
    }

    public Facts and(Fact fact) {
        return new Facts(bits | bit(fact));
    }

    public Facts and(Fact fact, boolean isTrue) {
        return isTrue ? and(fact) : this;
    }

    public Facts and(Facts others) {
        return new Facts(bits | others.bits);
    }

    @SuppressWarnings("EnumOrdinal") // the bits are never stored
    private static long bit(Fact fact) {
        return 1L << fact.ordinal();
    }

    @Override
    public String toString() {
        return Stream.of(Fact.values()).filter(this::has).toList().toString();
    }
}
