package io.coordkit.id;

import io.coordkit.ConfigurationException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * What a source of worker IDs guarantees, and under which assumptions. A worker ID is a part of each snowflake
 * ID, and distinguishes the generators that run at the same time. Immutable.
 *
 * @param source the name of the source, for messages
 * @param promised the guarantees, each with a sentence that states its assumption
 */
public record WorkerGuarantees(String source, Map<WorkerGuarantee, String> promised) {

    public WorkerGuarantees {
        EnumMap<WorkerGuarantee, String> copy = new EnumMap<>(WorkerGuarantee.class);
        copy.putAll(promised);
        promised = Collections.unmodifiableMap(copy);
    }

    /** Whether the source gives this guarantee. */
    public boolean has(WorkerGuarantee guarantee) {
        return promised.containsKey(guarantee);
    }

    /**
     * Checks that the source gives all these guarantees.
     *
     * @throws ConfigurationException if one is missing; the message names the missing guarantees and those that the
     *     source gives
     */
    public void require(Set<WorkerGuarantee> wanted) {
        EnumSet<WorkerGuarantee> missing = EnumSet.noneOf(WorkerGuarantee.class);
        missing.addAll(wanted);
        missing.removeAll(promised.keySet());
        if (!missing.isEmpty()) {
            throw new ConfigurationException("Worker numbers from '" + source + "' do not guarantee " + missing
                    + "; they guarantee " + promised.keySet());
        }
    }
}
