package io.coordkit.console.internal;

import io.coordkit.internal.StoreUse;
import io.coordkit.lock.spi.ClientNames;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells an operator which application a console shows.
 *
 * @param application its name; empty if it has none
 * @param server what serves the page, such as {@code coordctl}
 * @param stores is called for each request, and must not ask a store
 * @param whyNone is shown if there are no stores
 */
public record ApplicationIdentity(String application, String server, Supplier<List<StoreUse>> stores, String whyNone) {
    /**
     * For a console inside the application.
     *
     * @param name if it is empty, the jar of {@code java -jar} names the application
     */
    public static ApplicationIdentity ofRunning(String name, Supplier<List<StoreUse>> stores) {
        String command = System.getProperty("sun.java.command", "");
        return new ApplicationIdentity(
                name.isBlank() ? program(command, System.getProperty("java.class.path", "")) : name,
                "the application",
                stores,
                "Only the stores that Coordkit has opened from its settings are known.");
    }

    /** Names the process that serves the page, with the host and the number by which locks name their holder. */
    public String process() {
        String[] name = ClientNames.next().split("\\.", 3);
        return "Served by " + server + " on " + name[0] + ", process " + name[1];
    }

    /** With {@code java -jar}, the jar is the whole class path. A main class is no name: it is often Maven's launcher. */
    static String program(String command, String classPath) {
        boolean isJar = classPath.endsWith(".jar") && command.startsWith(classPath);
        return isJar ? classPath.replaceFirst("(?s).*[/\\\\]", "") : "";
    }
}
