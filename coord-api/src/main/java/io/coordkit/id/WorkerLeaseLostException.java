package io.coordkit.id;

/**
 * The generator has lost the lease of its worker ID, usually because the lease expired and another generator has
 * taken the worker ID. Its earlier IDs are unique, because it used only times that were reserved for it.
 *
 * <p>A generator leases another worker ID by itself, so try again later. A {@link WorkerLease} stays lost.
 */
public final class WorkerLeaseLostException extends IdUnavailableException {
    private static final long serialVersionUID = 1L;

    private final int worker;
    private final String reason;

    /** Creates an exception for a lost worker ID. The reason says how the worker ID was lost. */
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

    /** Returns the lost worker ID. */
    public int worker() {
        return worker;
    }

    /** Returns how the worker ID was lost, for example that another generator has taken it. */
    public String reason() {
        return reason;
    }
}
