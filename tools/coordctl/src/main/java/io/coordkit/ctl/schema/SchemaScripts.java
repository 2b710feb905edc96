package io.coordkit.ctl.schema;

import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.internal.sql.CreateScript;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scripts of each part that has tables. They are looked up in the part's package, so a new one needs no entry. */
public enum SchemaScripts {
    LOCKS(SqlLocks.class),
    IDS(SqlRangeAllocator.class),
    LOG(SqlTxnLog.class),
    TCC(GuardedParticipant.class),
    XA(XaParticipant.class),
    SAGAS(SqlSagas.class),
    OUTBOX(SqlOutbox.class);

    /** Each table has a script for each database. Other scripts, which only change tables, have none for this one. */
    private static final String SUFFIX = "-postgresql.sql";

    private final Class<?> owner;

    SchemaScripts(Class<?> owner) {
        this.owner = owner;
    }

    /** A class in the package that contains the scripts. */
    public Class<?> owner() {
        return owner;
    }

    /** The names of the part's tables, sorted. */
    public List<String> tables() {
        String folder = owner.getPackageName().replace('.', '/');
        Set<String> tables = new TreeSet<>();
        try {
            for (URL place : Collections.list(owner.getClassLoader().getResources(folder))) {
                if (place.openConnection() instanceof JarURLConnection inJar) {
                    try (FileSystem jar = FileSystems.newFileSystem(
                            Path.of(inJar.getJarFileURL().toURI()))) {
                        tables.addAll(tablesIn(jar.getPath(folder)));
                    }
                } else {
                    tables.addAll(tablesIn(Path.of(place.toURI())));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The scripts next to " + owner.getName() + " cannot be read", e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        if (tables.isEmpty()) {
            throw new IllegalStateException("No scripts were found next to " + owner.getName());
        }
        return List.copyOf(tables);
    }

    private static List<String> tablesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .toList();
        }
    }

    /** Returns the statements for one table, with their comments. Each ends with a semicolon and a line break. */
    public String text(DatabaseKind kind, String table, Optional<String> schema) {
        Dialect dialect = Dialect.of(kind);
        String name = schema.map(given -> dialect.quote(stored(kind, given)) + "." + table)
                .orElse(table);
        return new CreateScript(dialect, table, owner)
                .statements(name).stream()
                        .map(statement -> statement.strip() + ";\n")
                        .collect(Collectors.joining());
    }

    /** H2 stores a name in upper case, unless it was created in quotes. */
    private static String stored(DatabaseKind kind, String schema) {
        return kind == DatabaseKind.H2 && schema.matches("[a-z_][a-z0-9_]*") ? schema.toUpperCase(Locale.ROOT) : schema;
    }
}
