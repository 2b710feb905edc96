package io.coordkit.internal.logging;

/**
 * Tells a user how to add something that the application has not declared. Each text names the two ways that the manual
 * teaches, {@code Coordkit.on} and Spring, and has no period at its end.
 */
public final class Remedy {
    public static final String ADD_SAGA =
            "Add it with Coordkit.on(...).saga(...). In Spring, define it as a bean of type Saga";

    public static final String SERVE_PARTICIPANT =
            "Check the name and the URL, or offer the participant at that service"
                    + " with Coordkit.on(...).serve(...). In Spring, define it as a bean there";

    public static final String SERVE_DESTINATION =
            "Check the name and the URL, or offer the destination at that service"
                    + " with Coordkit.on(...).serve(...). In Spring, list its bean in coordkit.http.destinations there";

    private Remedy() {}

    /**
     * Returns the remedy for a participant of transactions.
     *
     * @param part the coordinator's name in the settings, such as {@code tcc}
     */
    public static String addParticipant(String part, String name) {
        return "Add it with Coordkit.on(...).participant(...). In Spring, define a bean with @Participant, or set coordkit."
                + part + ".participants." + name + " to the URL of its service";
    }

    public static String addSagaParticipant(String name) {
        return "Add it with Coordkit.on(...).participant(...). In Spring, set coordkit.sagas.participants." + name
                + " to the URL of its service, or to app: and the name of its bean";
    }

    public static String addDestination(String name) {
        return "Add it with Coordkit.on(...).destination(...). In Spring, define a bean of type Destination with that"
                + " name, or set coordkit.outbox.destinations." + name;
    }

    public static String addXaDatabase(String name) {
        return "Add it with Coordkit.on(...).xaDatabase(...). In Spring, set coordkit.two-phase.databases." + name
                + ".jdbc-url";
    }
}
