package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.LockClient;
import io.coordkit.txn.ParticipantType;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The arguments of one call of {@code CoordkitSetup.locking} or {@code lockingTries}. */
public record DeclaredLocks<Q>(
        ParticipantType<Q, ?> type,
        Duration maxWait,
        Function<? super Q, ? extends Collection<String>> names,
        boolean onlyTries) {
    public DeclaredLocks {
        Objects.requireNonNull(maxWait, "wait");
        Objects.requireNonNull(names, "names");
    }

    /** @param local the participant in this process that has the type's name, if there is one */
    void check(ServiceDescription.@Nullable Local<?, ?> local) {
        if (local == null || !local.isForTcc()) {
            throw new ConfigurationException("locking(...) names '" + type.name() + "', but this process has no TCC"
                    + " participant of that name. Call it in the service that passes the TccSteps to participant(...)"
                    + " or serve(...)");
        }
        if (!local.type().equals(type)) {
            throw new ConfigurationException("locking(...) and the participant '" + type.name()
                    + "' have different types. Pass the same ParticipantType to both");
        }
    }

    /** Returns the participant with these locks around its steps. It must have passed {@link #check}. */
    <R> ServiceDescription.Local<Q, R> around(ServiceDescription.Local<?, R> checked, LockClient client) {
        @SuppressWarnings("unchecked") // it has the same ParticipantType
        ServiceDescription.Local<Q, R> local = (ServiceDescription.Local<Q, R>) checked;
        return new ServiceDescription.Local<>(
                local.type(), new LockedSteps<>(local.steps(), client, maxWait, names, onlyTries), local.provider());
    }
}
