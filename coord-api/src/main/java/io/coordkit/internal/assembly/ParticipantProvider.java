package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.classpath.ServiceFiles;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import javax.sql.DataSource;

/** A {@link TccProvider} or {@link SagaProvider} that also opens participants with a guard. */
public interface ParticipantProvider {

    /** Whether these steps are of a kind that this module has. */
    boolean takes(ParticipantSteps<?, ?> steps);

    /**
     * Returns a {@code BranchEndpoint} or a {@code SagaEndpoint}, which the caller closes.
     *
     * @param settings those below {@code coordkit.participants}
     * @param logs the transaction logs to ask for outcomes, by name. Empty to ask nobody
     */
    <Q, R> AutoCloseable openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Settings settings,
            PartContext context,
            Map<String, InquiryEndpoint> logs);

    /**
     * Returns the provider that takes these steps.
     *
     * @throws ConfigurationException if there is none
     */
    static ParticipantProvider of(String participant, ParticipantSteps<?, ?> steps) {
        for (Class<?> service : List.of(TccProvider.class, SagaProvider.class)) {
            for (Object found : ServiceLoader.load(service)) {
                if (found instanceof ParticipantProvider provider && provider.takes(steps)) {
                    return provider;
                }
            }
        }
        throw ServiceFiles.notFound(
                TccProvider.class,
                "Participant '" + participant + "' has steps of an unknown kind: "
                        + steps.getClass().getName()
                        + ". Use TccSteps, OutsideSteps.withGuarantee or GuardedSagaParticipant.steps");
    }

    /** Whether these steps have a try, a confirm and a cancel, and the module of TCC is there. */
    static boolean isForTcc(ParticipantSteps<?, ?> steps) {
        return ServiceLoader.load(TccProvider.class).stream()
                .anyMatch(found -> found.get() instanceof ParticipantProvider provider && provider.takes(steps));
    }
}
