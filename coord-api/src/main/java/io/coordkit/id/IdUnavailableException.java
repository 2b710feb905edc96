package io.coordkit.id;

import io.coordkit.CoordException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a generator cannot issue an ID. Typical causes are that the clock has stalled, the store is unavailable,
 * the IDs are exhausted, or the generator is closed.
 */
public class IdUnavailableException extends CoordException {
    private static final long serialVersionUID = 1L;

    private final String tag;
    private final boolean lasting;

    /**
     * Creates an exception for a sequence name ({@code tag}). The message says why there is no ID and what to do. The
     * exception has the same kind as its cause, or {@link Kind#UNREACHABLE} if the cause has no kind.
     */
    public IdUnavailableException(String tag, String message, @Nullable Throwable cause) {
        this(cause instanceof CoordException known ? known.kind() : Kind.UNREACHABLE, tag, message, cause, false);
    }

    /** Creates an exception of the given kind. */
    public IdUnavailableException(Kind kind, String tag, String message, @Nullable Throwable cause) {
        this(kind, tag, message, cause, kind == Kind.NOT_CONFIGURED);
    }

    /**
     * Creates an exception for a sequence name ({@code tag}), and says whether a retry can help.
     *
     * @param lasting see {@link #isLasting()}
     */
    protected IdUnavailableException(String tag, String message, @Nullable Throwable cause, boolean lasting) {
        this(lasting ? Kind.NOT_CONFIGURED : Kind.UNREACHABLE, tag, message, cause, lasting);
    }

    private IdUnavailableException(Kind kind, String tag, String message, @Nullable Throwable cause, boolean lasting) {
        super(kind, "Ids '" + tag + "': " + message, cause);
        this.tag = tag;
        this.lasting = lasting;
    }

    /** Creates an exception for a failure that lasts until somebody removes the cause. The message names the cause. */
    public static IdUnavailableException lasting(String tag, String message) {
        return new IdUnavailableException(tag, message, null, true);
    }

    /**
     * Returns true if every retry will fail until somebody removes the cause. This is so if the IDs are used up, or if
     * the settings do not fit the store.
     */
    public boolean isLasting() {
        return lasting;
    }

    /** Returns the generator's sequence name. */
    public String tag() {
        return tag;
    }
}
