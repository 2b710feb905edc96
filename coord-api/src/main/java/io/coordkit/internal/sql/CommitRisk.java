package io.coordkit.internal.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.CommonSetting;
import java.util.List;
import java.util.function.Consumer;

/**
 * A setting of a database server with which acknowledged commits or prepared branches can be lost.
 *
 * @param message names the database, the setting and the remedy; without a full stop
 */
public record CommitRisk(Reach reach, String message) {
    /** The key of the setting that accepts these risks. */
    public static final String SETTING = CommonSetting.TABLE.key(CommonSetting.REQUIRE_DURABLE);

    /** Whose startup fails. */
    public enum Reach {
        /** A crash of the server's process is enough. */
        ALL_COMPONENTS,
        /** A loss in one of several databases would leave half of a transaction. */
        TWO_PHASE,
        /** It takes a failover, and the replicas may never be promoted. */
        NONE
    }

    /** The value of {@link #SETTING} for a component without it, such as one that the application opens by itself. */
    public static boolean isRejectedByDefault() {
        return !"false".equalsIgnoreCase(System.getProperty(SETTING));
    }

    /** Whether the startup fails, unless the user has accepted the risk. */
    public boolean stops(boolean isTwoPhase) {
        return reach == Reach.ALL_COMPONENTS || (reach == Reach.TWO_PHASE && isTwoPhase);
    }

    /** The exception names all risks that stop this component, so that one restart of the server removes them. */
    public static void reject(List<CommitRisk> risks, boolean isTwoPhase) {
        List<String> messages = risks.stream()
                .filter(risk -> risk.stops(isTwoPhase))
                .map(CommitRisk::message)
                .toList();
        if (!messages.isEmpty()) {
            throw new ConfigurationException(String.join(". ", messages) + ". To accept the risk, set " + SETTING
                    + "=false. A component that your code opens by itself reads that from the system properties");
        }
    }

    public static void warn(List<CommitRisk> risks, Consumer<String> warnings) {
        risks.forEach(risk -> warnings.accept(risk.message()));
    }
}
