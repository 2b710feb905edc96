package io.coordkit.console.internal.section;

/**
 * The answer to an {@link ActionRequest}.
 *
 * @param message what has happened, and what follows or what to do
 */
public record ActionResult(Kind kind, String message) {
    /** Only {@link #DONE} has changed something. */
    public enum Kind {
        DONE,
        NOT_FOUND,
        /** The item is no longer as the operator saw it. */
        CHANGED,
        /** The action does not fit the item's state. */
        REFUSED
    }
}
