package io.coordkit.ctl;

import io.coordkit.ctl.schema.SchemaPart;
import io.coordkit.sql.DatabaseKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the modules' own scripts. It reads no settings, and connects to no database. */
@Command(
        name = "schema",
        description = "Print the SQL that creates Coordkit's tables, for administrators.",
        footer = {
            "",
            "Components, for --part:",
            "  locks   locks in a database",
            "  ids     ID segments and worker IDs",
            "  log     the transaction log of TCC and two-phase commit",
            "  tcc     the database of a TCC participant",
            "  xa      a database that takes part in two-phase commits",
            "  sagas   sagas, and their participants' guard table",
            "  outbox  the outbox and the inboxes",
            "",
            "Example:",
            "  coordctl schema --for mysql --part locks,log > coordkit.sql"
        })
final class SchemaCommand implements Subcommand {
    @Option(
            names = "--for",
            paramLabel = "DATABASE",
            description = "postgresql, mysql (also for MariaDB) or h2. Default: postgresql.")
    private DatabaseKind kind = DatabaseKind.POSTGRESQL;

    @Option(names = "--part", paramLabel = "PART", split = ",", description = "Only these components. Default: all.")
    private List<SchemaPart> parts = new ArrayList<>();

    @Option(names = "--schema", paramLabel = "NAME", description = "Create the tables in this existing schema.")
    private @Nullable String schema;

    @Override
    public int run(CommandContext call) {
        if (schema != null && (schema.isBlank() || !Terminal.escape(schema).equals(schema))) {
            throw new IllegalArgumentException("--schema must be a name without control characters");
        }
        List<Map<String, String>> tables = new ArrayList<>();
        for (SchemaPart part : SchemaPart.values()) {
            if (parts.isEmpty() || parts.contains(part)) {
                part.tables()
                        .forEach(table -> tables.add(Map.of(
                                "part", part.name().toLowerCase(Locale.ROOT),
                                "table", table,
                                "sql", part.text(kind, table, Optional.ofNullable(schema)))));
            }
        }
        SectionPrinter printer = call.printer();
        if (printer.isJson()) {
            printer.table(List.of("part", "table", "sql"), tables);
        } else {
            printer.text(String.join(
                    "\n", tables.stream().map(table -> table.get("sql")).toList()));
        }
        return ExitCode.DONE;
    }
}
