package io.coordkit.internal.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The statements of the {@link PartScripts} that create one table, and those that change it later. Immutable. */
public final class CreateScript {
    private final List<Addition> additions;
    private final Addition creation;
    private final boolean isOptional;

    CreateScript(List<Addition> additions, boolean isOptional) {
        this.additions = additions;
        this.creation = additions.get(0);
        this.isOptional = isOptional;
    }

    /** Whether a later script than the first creates the table. The component must then also work without it. */
    public boolean isOptional() {
        return isOptional;
    }

    /**
     * Returns repeatable statements that create the table under the given name. They include the later changes, so a
     * new table is never altered.
     */
    public List<String> statements(String name) {
        List<String> statements = new ArrayList<>(firstStatements(name));
        Set<String> columns =
                TableScript.parse(creation.text(), creation.table()).columns().keySet();
        for (Addition change : changes()) {
            if (change.kind() == Addition.Kind.COLUMN) {
                if (!columns.contains(change.name())) {
                    statements.set(0, TableScript.append(statements.get(0), change.declaration()));
                }
            } else if (change.text().contains(" IF NOT EXISTS ")) {
                statements.add(renamed(change, name));
            } else {
                statements.set(0, TableScript.append(statements.get(0), "KEY " + change.declaration()));
            }
        }
        return statements;
    }

    /** As {@link #statements}, without the later changes. */
    List<String> firstStatements(String name) {
        return additions.stream()
                .filter(each -> each.script().equals(path()))
                .map(each -> renamed(each, name))
                .toList();
    }

    /** The columns and indexes that later scripts add. */
    List<Addition> changes() {
        return additions.stream().filter(each -> !each.script().equals(path())).toList();
    }

    /** Returns the statement with another name for its table. */
    static String renamed(Addition addition, String name) {
        return addition.text()
                .replaceAll(
                        "(?i)\\b(TABLE|EXISTS|ON|INTO)(\\s+)" + Pattern.quote(addition.table()) + "\\b",
                        "$1$2" + Matcher.quoteReplacement(name));
    }

    TableScript parse() {
        return TableScript.parse(String.join(";\n", statements(creation.table())), creation.table());
    }

    /** The location on the class path of the script that creates the table. */
    public String path() {
        return creation.script();
    }
}
