package io.coordkit.saga.internal;

import java.util.List;
import java.util.Optional;

/**
 * A definition that open sagas need, and that no running process has registered. The log, the console and coordctl all
 * show these texts. Neither text ends with a full stop.
 *
 * @param problem names the steps of the open sagas, and how they differ from those that are registered
 * @param isStuck false if the service of these sagas may just be stopped, and nothing is late because of that
 */
public record MissingDefinition(String name, int version, long sagas, String problem, String remedy, boolean isStuck) {

    /** An admin that can compare the open sagas with the running processes. */
    public interface Source {
        List<MissingDefinition> missingDefinitions();
    }

    /** The details of one saga. */
    public interface Item {
        /** Empty if a running process can continue the saga, or if the saga has finished. */
        Optional<MissingDefinition> missingDefinition();
    }

    /** Returns the problem and its remedy. */
    public String text() {
        return problem + ". " + remedy;
    }
}
