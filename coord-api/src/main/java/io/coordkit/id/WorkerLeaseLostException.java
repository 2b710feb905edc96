package io.coordkit.id;

/**
 * The generator has lost the lease of its worker number, usually because the lease expired and another generator has
 * taken the number. Its earlier ids are unique, because it used only times that were reserved for it.
 *
 * <p>A generator leases another number by itself, so try again later. A {@link WorkerLease} stays lost.
 */
public final class WorkerLeaseLostException extends IdUnavailableException {
    private static final long serialVersionUID = 1L;

    private final int worker;
    private final String reason;

    /** Creates an exception for a lost worker number. The reason says how the number was lost. */
    public WorkerLeaseLostException(String tag, int worker, String reason) {
        super(
                Kind.LOST,
                tag,
                "the lease of worker number " + worker + " is lost: " + reason
                        + ". Ids continue when the generator has another number",
                null);
        this.worker = worker;
        this.reason = reason;
    }

    /** Returns the lost worker number. */
    public int worker() {
        return worker;
    }

    /** Returns how the number was lost, for example that another generator has taken it. */
    public String reason() {
        return reason;
    }
}
