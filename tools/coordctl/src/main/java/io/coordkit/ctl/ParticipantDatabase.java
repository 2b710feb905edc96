package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.txn.BranchSection;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the database of TCC participants, which has no setting of its own. It is that of {@code --uri}, or else
 * Spring's own database, or else that of the transaction log.
 */
final class ParticipantDatabase {
    private static final String PART = "participants";

    private ParticipantDatabase() {}

    static Supplier<List<BranchAdmin>> require(CommandContext call) {
        return find(call, true)
                .orElseThrow(() -> new ConfigurationException("The participant's database is unknown. Give its JDBC URL"
                        + " with --uri, or name the application's file with --config"));
    }

    /** Only for reading the branches of a transaction, whose commands also work without this database. */
    static Supplier<List<BranchAdmin>> ifKnown(CommandContext call) {
        try {
            return find(call, false).orElse(List::of);
        } catch (ConfigurationException unclear) {
            return () -> {
                throw unclear;
            };
        }
    }

    private static boolean mayHaveParticipants(CommandContext call) {
        return call.application().has("tcc")
                || call.application().has(PART)
                || call.application()
                        .uri()
                        .filter(uri -> uri.startsWith("jdbc:"))
                        .isPresent();
    }

    /** Returns the sections for the console; none unless the application may have participants in a known database. */
    static List<BranchSection> sections(CommandContext call) {
        if (!mayHaveParticipants(call)) {
            return List.of();
        }
        try {
            return find(call, true)
                    .map(admins -> List.of(new BranchSection(false, admins), new BranchSection(true, admins)))
                    .orElse(List.of());
        } catch (ConfigurationException e) { // the other sections may not need Spring's database
            call.message("The branches of participants are not shown: " + e.getMessage());
            return List.of();
        }
    }

    private static Optional<Supplier<List<BranchAdmin>>> find(CommandContext call, boolean writes) {
        ApplicationSettings application = call.application();
        if (application.uri().isPresent()) {
            return open(
                    call, writes, application.part(application.has(PART) ? PART : "tcc"), "--uri", application.uri());
        }
        if (Stream.of("url", "hikari.jdbc-url")
                .anyMatch(
                        key -> application.property("spring.datasource." + key).isPresent())) {
            Settings own = application.onOwnDatabase(PART);
            return open(call, writes, own, "spring.datasource.url", own.text("jdbc-url"));
        }
        Settings tcc = application.part("tcc");
        return open(call, writes, tcc, tcc.fullKey("log"), tcc.text("log").or(() -> tcc.text("jdbc-url")));
    }

    private static Optional<Supplier<List<BranchAdmin>>> open(
            CommandContext call, boolean writes, Settings settings, String key, Optional<String> address) {
        Optional<String> ownSchema =
                call.application().has(PART) ? call.application().part(PART).text("schema") : Optional.empty();
        return address.filter(url -> url.startsWith("jdbc:"))
                .map(url -> new AdminDatabase<>(
                        call,
                        PART,
                        settings,
                        key,
                        url,
                        writes,
                        (source, schema) -> GuardedParticipant.openAdmins(
                                source, ownSchema.or(() -> schema).orElse(null))));
    }
}
