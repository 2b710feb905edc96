package io.coordkit.ctl;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.ctl.doctor.StoreList;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.StoreUse;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Everything that a command needs for one run: settings, output, and the operator's name. */
final class CommandContext implements AutoCloseable {
    private final CommonOptions options;
    private final Map<String, String> variables;
    private final Terminal terminal;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private @Nullable ApplicationSettings application;

    CommandContext(CommonOptions options, Map<String, String> variables, Terminal terminal) {
        this.options = options;
        this.variables = variables;
        this.terminal = terminal;
    }

    /** Returns the application's settings. The first call reads the files. No store is opened. */
    ApplicationSettings application() {
        if (application == null) {
            application = ApplicationSettings.read(
                    options.files, options.profiles, options.uri, options.assignments, options.ignored, variables);
        }
        return application;
    }

    /** Returns the stores as the application logs them. Connects to each SQL database once, to find its tables. */
    List<StoreUse> stores() {
        return StoreList.of(application());
    }

    /** Returns the printer of data, which goes to stdout. */
    SectionPrinter printer() {
        return new SectionPrinter(terminal, options.format);
    }

    /** Prints one line to stderr, without secrets. */
    void message(String text) {
        terminal.message(text);
    }

    /** Returns the name that is recorded with actions. */
    String operator() {
        return Optional.ofNullable(options.operator)
                .or(() -> Optional.ofNullable(variables.get("COORDCTL_OPERATOR")))
                .or(() -> Optional.ofNullable(variables.get("SUDO_USER")))
                .filter(name -> !name.isBlank())
                .orElseGet(() -> Objects.requireNonNullElse(System.getProperty("user.name"), "unknown"));
    }

    /** Returns this operator's order for an item as it is now. */
    ActionRequest order(String action, String key, String reason) {
        return new ActionRequest(action, key, "", operator(), reason);
    }

    /** Returns the given object, and closes it when the command has ended. */
    <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void close() {
        for (AutoCloseable resource = opened.poll(); resource != null; resource = opened.poll()) {
            try {
                resource.close();
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                LoggerFactory.getLogger(CommandContext.class).info("A connection could not be closed", e);
            }
        }
    }
}
