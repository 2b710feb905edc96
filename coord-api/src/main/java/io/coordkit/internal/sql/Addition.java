package io.coordkit.internal.sql;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A statement of a script, which adds a table, a nullable column or an index. Processes of the previous release keep
 * working after such a change, so scripts may do nothing else.
 *
 * @param script the path of the script on the class path
 * @param name the name of the table, column or index
 * @param definition what follows the name of a column, or the table's name in other statements
 * @param text the statement; for a table, with its comments
 */
record Addition(String script, Kind kind, String table, String name, String definition, String text) {
    /**
     * A statement that runs only if the catalog lacks its result. MySQL has no {@code IF NOT EXISTS} for columns and
     * indexes, and PostgreSQL locks the table before it looks.
     */
    private static final Pattern CONDITIONAL = Pattern.compile(
            "(?:SET @coordkit = \\(SELECT IF\\(COUNT\\(\\*\\) > 0, 'DO 0', '|DO 'BEGIN IF NOT EXISTS .* THEN )"
                    + "([^';]*)(?:'\\) FROM .*|; END IF; END')");

    private static final Pattern FOR_TOOLS = Pattern.compile(
            "|SET (?:LOCAL lock_timeout|lock_wait_timeout|@coordkit_wait) .*|(?:PREPARE|EXECUTE|DEALLOCATE PREPARE) coordkit\\b.*");

    enum Kind {
        TABLE("CREATE TABLE IF NOT EXISTS (?<table>(?<name>\\w+)) (?<definition>.*)"),
        COLUMN("ALTER TABLE (?<table>\\w+) ADD COLUMN (?:IF NOT EXISTS )?+(?<name>\\w+) (?<definition>\\w+"
                + "(?:\\([\\d, ]+\\))?(?: CHARACTER SET \\w+)?(?: COLLATE [\\w\"]+)?(?: NULL)?)"),
        INDEX("CREATE INDEX (?:IF NOT EXISTS )?+(?<name>\\w+) ON (?<table>\\w+) (?<definition>.*)");

        private final Pattern form;

        Kind(String form) {
            this.form = Pattern.compile(form);
        }
    }

    /**
     * Reads a statement. Empty if only a migration tool needs it.
     *
     * @throws IllegalStateException if scripts may not contain this statement
     */
    static Optional<Addition> parse(String script, String text) {
        String plain = text.replaceAll("--.*", "").replaceAll("\\s+", " ").strip();
        if (FOR_TOOLS.matcher(plain).matches()) {
            return Optional.empty();
        }
        Matcher conditional = CONDITIONAL.matcher(plain);
        boolean isConditional = conditional.matches();
        String statement = isConditional ? conditional.group(1) : plain;
        for (Kind kind : Kind.values()) {
            Matcher form = kind.form.matcher(statement);
            if (form.matches() && (isConditional || statement.contains(" IF NOT EXISTS "))) {
                return Optional.of(new Addition(
                        script,
                        kind,
                        form.group("table"),
                        form.group("name"),
                        form.group("definition"),
                        kind == Kind.TABLE ? text.strip() : statement));
            }
        }
        throw new IllegalStateException("Script " + script + " may only add tables, nullable columns and indexes, and"
                + " must be repeatable, but has the statement: " + plain);
    }

    /** The name and the definition, as {@code CREATE TABLE} lists them. */
    String declaration() {
        return name + " " + definition;
    }
}
