package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.SqlText;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds tables, sequences and routines that a statement names without their schema, so that its meaning depends on the
 * connection's default schema. This is no parser: it may miss a name, for example that of a type.
 */
final class UnqualifiedNames {
    private static final String NAME = "(?:[\\p{L}_][\\p{L}\\w$]*+|'\\w*+')";
    private static final String QUALIFIED = NAME + "(?: ?\\. ?" + NAME + ")++";

    /** In these clauses and functions, no table follows the keyword. */
    private static final Pattern OTHER_MEANINGS = Pattern.compile("\\b(?:DISTINCT FROM|(?:FOR|KEY|DO|THEN) UPDATE)\\b"
            + "|\\b(?:EXTRACT|TRIM|SUBSTRING|OVERLAY) ?\\((?:[^()]|\\([^()]*+\\))*?\\bFROM\\b");

    private static final Pattern BARE = Pattern.compile("(?:\\b(?:INTO|UPDATE|CALL|TRUNCATE) "
            + "|\\b(?:FROM|JOIN|USING) (?:" + QUALIFIED + "(?: AS)?(?: " + NAME + ")? ?, ?)*+(?!" + NAME + " ?\\())"
            + "(?:(?:ONLY|TABLE|IGNORE) )?+(" + NAME + ")(?! ?\\.)");

    /** These words have the same meaning in every schema. */
    private static final Pattern GLOBAL = Pattern.compile("DUAL|LATERAL|PG_\\w+");

    /** A quoted name with a schema is no single word, so {@link SqlText} has emptied it. */
    private static final Pattern SEQUENCE = Pattern.compile(
            "\\b(?:(?:NEXT|CURR|SET|LAST)VAL ?\\( ?|(?:NEXT|PREVIOUS) VALUE FOR )(?!'')" + NAME + "(?! ?[.(])");

    private static final Pattern CALL = Pattern.compile("(?<![\\p{L}\\w$.']|\\. )(" + NAME + ") ?\\(");

    private UnqualifiedNames() {}

    /** @param functions the names that count as stored functions, in upper case. All others may be built in */
    static boolean areIn(SqlText text, Set<String> functions) {
        return areIn(text)
                || text.statements().stream()
                        .anyMatch(statement -> SEQUENCE.matcher(statement).find()
                                || CALL.matcher(statement)
                                        .results()
                                        .anyMatch(call ->
                                                functions.contains(call.group(1).replace("'", ""))));
    }

    static boolean areIn(SqlText text) {
        return text.statements().stream()
                .anyMatch(statement -> BARE.matcher(
                                OTHER_MEANINGS.matcher(statement).replaceAll(""))
                        .results()
                        .map(found -> found.group(1))
                        .anyMatch(name -> !GLOBAL.matcher(name).matches() && !isDefinedByWith(name, statement)));
    }

    private static boolean isDefinedByWith(String name, String statement) {
        return Pattern.compile("(?:WITH |RECURSIVE |, ?)" + Pattern.quote(name)
                        + "(?: ?\\([^()]*+\\))? AS(?: NOT)?(?: MATERIALIZED)? ?\\(")
                .matcher(statement)
                .find();
    }
}
