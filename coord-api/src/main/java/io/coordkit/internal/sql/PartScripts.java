package io.coordkit.internal.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The numbered scripts that create and change the tables of a component. The start, coordctl, Flyway and Liquibase all
 * read these files. The first one of the package {@code io.coordkit.txn.saga} is its resource
 * {@code tables/<database>/R__coordkit_txn_saga_001.sql}. Scripts are found by counting, so a new one needs no entry.
 *
 * @param owner a class in the component's package
 */
public record PartScripts(Dialect dialect, Class<?> owner) {
    /** The names of the component's tables, in the order of the scripts. */
    public List<String> tables() {
        return additions().stream().map(Addition::table).distinct().toList();
    }

    /** Returns what all scripts say about one table. */
    public CreateScript table(String name) {
        List<Addition> additions =
                additions().stream().filter(each -> each.table().equals(name)).toList();
        if (additions.isEmpty()) {
            throw new IllegalStateException("The table " + name + " is in none of the scripts that begin with "
                    + path(1) + ". If you build one jar from several, keep their .sql files");
        }
        return new CreateScript(additions, !additions.get(0).script().equals(path(1)));
    }

    private List<Addition> additions() {
        List<Addition> additions = new ArrayList<>();
        for (int number = 1; ; number++) {
            String path = path(number);
            Optional<String> text = read(path);
            if (text.isEmpty()) {
                return additions;
            }
            split(text.get().replaceAll("(?m)^-- (liquibase|changeset) .*", ""))
                    .forEach(statement -> Addition.parse(path, statement).ifPresent(additions::add));
        }
    }

    private static Stream<String> split(String script) {
        return Stream.of(script.split(";\\s*\\n", -1)).filter(statement -> !statement.isBlank());
    }

    /** The name ignores the beginning of the package, which a shaded jar may have changed. */
    private String path(int number) {
        String part = owner.getPackageName().replaceFirst(".*\\.(\\w+)\\.(\\w+)$", "$1_$2");
        return String.format(Locale.ROOT, "%stables/%s/R__coordkit_%s_%03d.sql", folder(), database(), part, number);
    }

    private String folder() {
        return owner.getPackageName().isEmpty() ? "" : owner.getPackageName().replace('.', '/') + "/";
    }

    private String database() {
        return dialect.kind().name().toLowerCase(Locale.ROOT);
    }

    private Optional<String> read(String path) {
        try (InputStream in = owner.getResourceAsStream("/" + path)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
