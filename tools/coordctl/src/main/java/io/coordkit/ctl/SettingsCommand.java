package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.StoreUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Prints what coordctl works on, so that an operator can compare it with the log of the application. */
@Command(
        name = "settings",
        description = "Show the effective settings, their origins, and the stores. Hides secrets, and changes nothing.",
        footer = {"", "Compare the stores with the lines 'Store of ...' that the application logs", "at startup."})
final class SettingsCommand implements Subcommand {
    @Override
    public int run(CommandContext call) {
        ApplicationSettings application = call.application();
        List<StoreUse> stores = new ArrayList<>();
        Optional<ConfigurationException> refusal = Optional.empty();
        try {
            stores.addAll(call.stores());
        } catch (ConfigurationException e) { // the settings help to find the cause
            refusal = Optional.of(e);
        }
        List<Map<String, Object>> settings = application.rows().stream()
                .map(row -> RowPrinter.ordered(
                        List.of("key", "value", "origin"),
                        Map.of("key", row.key(), "value", row.value(), "origin", row.origin())))
                .toList();
        if (settings.isEmpty()) {
            throw new ConfigurationException("There are no settings that begin with coordkit. Name the application's"
                    + " file with --config, or the store with --uri");
        }
        SectionPrinter printer = call.printer();
        if (printer.isJson()) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("profiles", application.profiles());
            all.put("files", application.files());
            all.put("settings", settings);
            all.put("stores", stores.stream().map(SettingsCommand::cells).toList());
            printer.facts(all);
        } else {
            printer.text("Profiles: " + Terminal.escape(String.join(", ", application.profiles())));
            printer.text("Files, of which the first wins: "
                    + (application.files().isEmpty() ? "none" : Terminal.escape(String.join(", ", application.files())))
                    + "\n\n");
            printer.table(List.of("key", "value", "origin"), settings);
            printer.text("\n");
            stores.forEach(store -> printer.text("Store of " + Terminal.escape(store.toString())));
        }
        refusal.ifPresent(e -> call.message(String.valueOf(e.getMessage())));
        return refusal.isPresent() ? ExitCode.CALLED_WRONGLY : ExitCode.DONE;
    }

    private static Map<String, Object> cells(StoreUse store) {
        return RowPrinter.ordered(
                List.of("part", "address", "data"),
                Map.of("part", store.part(), "address", store.address(), "data", store.data()));
    }
}
