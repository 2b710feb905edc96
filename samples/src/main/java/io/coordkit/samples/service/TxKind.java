package io.coordkit.samples.service;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** How an order changes two databases. */
public enum TxKind {
    /**
     * Try-Confirm-Cancel: the inventory service reserves the products. After the decision, it sells or releases them.
     */
    TCC("tcc"),
    /** Two-phase commit: both databases prepare their changes, and commit them after the decision. */
    TWO_PHASE("2pc"),
    /**
     * Three-phase commit: as {@link #TWO_PHASE}, with a further round of calls before the commit. A participant that
     * loses contact to the coordinator can then end the transaction by itself.
     */
    THREE_PHASE("3pc");

    private final String flag;

    TxKind(String flag) {
        this.flag = flag;
    }

    /** The name of the protocol, for the user. */
    String title() {
        return switch (this) {
            case TCC -> "Try-Confirm-Cancel (TCC)";
            case TWO_PHASE -> "Two-phase commit (XA)";
            case THREE_PHASE -> "Three-phase commit (3PC)";
        };
    }

    /** The option for this kind, for the services. */
    public List<String> flags() {
        return List.of("--tx", flag);
    }

    /**
     * How long a participant without contact to the coordinator waits before it ends the transaction by itself; empty
     * if it never does.
     */
    public Optional<Duration> allowedAlone() {
        return this == THREE_PHASE ? Optional.of(Duration.ofSeconds(30)) : Optional.empty();
    }

    /** The value on the command line. */
    @Override
    public String toString() {
        return flag;
    }

    /** Reads {@code --tx}. */
    public static final class Flag implements ITypeConverter<TxKind> {
        /** For picocli. */
        public Flag() {}

        @Override
        public TxKind convert(String value) {
            return Arrays.stream(values())
                    .filter(kind -> kind.flag.equals(value))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "expected one of " + Arrays.toString(values()) + ", was '" + value + "'"));
        }
    }
}
