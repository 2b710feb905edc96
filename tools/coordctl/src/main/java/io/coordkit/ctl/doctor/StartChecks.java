package io.coordkit.ctl.doctor;

import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.ServiceDescription;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Runs the first step of the application's own start for one component, so the two cannot disagree. */
final class StartChecks {
    private static final Pattern REMOTE =
            Pattern.compile("coordkit\\.[^.]+\\.(participants|destinations|endpoints)\\..*");

    private StartChecks() {}

    /** Returns the check, with all settings read. So it can run on another thread. */
    static Checklist.Check of(ApplicationSettings application, String part) {
        Map<String, String> values = new TreeMap<>(application.values(part));
        // Only the application has its beans, its variables for remote services, and the name of its pod.
        if (application.keys(part).stream()
                .filter(REMOTE.asMatchPredicate())
                .anyMatch(key -> values.getOrDefault(key, "app:").startsWith("app:"))) {
            values.keySet().removeIf(REMOTE.asMatchPredicate());
        }
        // The archive has no client for Kafka.
        values.entrySet()
                .removeIf(setting -> setting.getKey().startsWith("coordkit.outbox.destinations.")
                        && setting.getValue().strip().startsWith("kafka:"));
        String worker = "coordkit." + part + ".worker";
        if (application.keys(part).contains(worker)
                && values.getOrDefault(worker, "ordinal").equalsIgnoreCase("ordinal")) {
            values.put(worker, "0");
        }
        values.replaceAll((key, value) -> DatabaseChecks.harmless(value));
        return () -> PartOpener.check(ServiceDescription.of(values));
    }

    /** Checks the keys that belong to no component. */
    static void others(ApplicationSettings application) {
        PartOpener.check(ServiceDescription.of(application.outsideParts()));
    }
}
