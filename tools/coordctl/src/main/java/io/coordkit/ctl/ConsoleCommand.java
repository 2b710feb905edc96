package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.web.ConsoleServer;
import io.coordkit.internal.StoreUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Serves the console's page for the {@link ConsoleSections} until the process is stopped. */
@Command(
        name = "console",
        description = "Serve a web page on 127.0.0.1 that shows what needs attention.",
        footer = {"", "The printed address contains a token. Treat it like a password. Stop with Ctrl-C."})
final class ConsoleCommand implements Subcommand {
    @Option(names = "--port", paramLabel = "PORT", description = "The port on 127.0.0.1. Default: any free one.")
    private int port;

    @Option(names = "--actions", description = "Allow actions such as retry. Default: read-only.")
    private boolean actions;

    @Option(
            names = "--data",
            description = "Show requests, inputs, results and messages. They may contain personal data.")
    private boolean data;

    @Override
    public int run(CommandContext call) throws InterruptedException {
        List<Section> sections = new ArrayList<>();
        ConsoleSections.ALL.forEach(subject -> sections.addAll(subject.apply(call)));
        if (sections.isEmpty()) {
            throw new ConfigurationException("There are no settings that begin with coordkit. Name the application's"
                    + " file with --config, or the store with --uri");
        }
        if (call.application().uri().filter(uri -> uri.startsWith("jdbc:")).isPresent()) {
            Stream.of("sagas", "outbox")
                    .filter(part -> !call.application().has(part))
                    .forEach(part -> call.message("If the database has the part '" + part
                            + "', show it with: --set coordkit." + part + ".database=app:database"));
        }
        ApplicationIdentity identity = identity(call);
        CountDownLatch stopped = new CountDownLatch(1);
        var _ = call.closeLater(StopSignal.watch()).received().thenRun(stopped::countDown);
        try (ConsoleServer server = ConsoleServer.start(identity, sections, port, !actions, call.operator())) {
            if (data) {
                server.showData();
            }
            SectionPrinter printer = call.printer();
            String address = server.uri().toString();
            printer.text(printer.isJson() ? CellText.json(Map.of("uri", address)) : address);
            call.message("Open this address in a browser. " + (actions ? "" : "Add --actions to allow actions. ")
                    + "Stop with Ctrl-C");
            stopped.await();
            return ExitCode.DONE;
        } catch (IOException e) {
            call.message("Port " + port + " cannot be used: " + e.getMessage() + ". Choose another one with --port");
            return ExitCode.FAILED;
        }
    }

    /** The console does not need every part of the settings, so it also starts if one of them is unclear. */
    private static ApplicationIdentity identity(CommandContext call) {
        String name = name(call);
        try {
            List<StoreUse> stores = call.stores();
            return new ApplicationIdentity(name, "coordctl", () -> stores, "The settings name no store.");
        } catch (ConfigurationException e) {
            call.message("The stores are not listed: " + e.getMessage());
            return new ApplicationIdentity(name, "coordctl", List::of, String.valueOf(e.getMessage()));
        }
    }

    private static String name(CommandContext call) {
        try {
            return call.application()
                    .property("coordkit.name")
                    .or(() -> call.application().property("spring.application.name"))
                    .orElse("");
        } catch (ConfigurationException unresolved) {
            return "";
        }
    }
}
