package io.coordkit.internal.sql;

import java.util.regex.Pattern;

/**
 * How a database divides an SQL text into words, quoted parts and comments. Each pattern is tried at the beginning of a
 * token. Repeated groups must be possessive, because Java otherwise needs stack space for each repetition.
 *
 * @param quoted a string or a quoted name, up to its closing quote or the end of the text
 * @param lineComment a comment up to the end of the line
 * @param nestsComments whether a block comment can contain block comments
 * @param codeComment the beginning of a block comment that some versions of the server run as code
 * @param word a keyword or a name without quotes. No other token begins inside a word
 * @param opensBody a whole statement, in the form of {@code SqlText}, that continues after semicolons until {@code END}
 */
public record SqlSyntax(
        Pattern quoted,
        Pattern lineComment,
        boolean nestsComments,
        Pattern codeComment,
        Pattern word,
        Pattern opensBody) {
    /** The pattern for a token that a database does not have. */
    static final Pattern NEVER = Pattern.compile("(?!)");

    /** Returns a pattern for any of these alternatives. A dot also matches the end of a line. */
    static Pattern anyOf(String... alternatives) {
        return Pattern.compile(String.join("|", alternatives), Pattern.DOTALL);
    }

    /**
     * Returns a regular expression for a part between two quotes.
     *
     * @param escapes whether a backslash escapes the next character
     */
    static String between(char quote, boolean escapes) {
        return (escapes ? "Q(?:[^Q\\\\]++|\\\\.|QQ)*+Q?" : "Q(?:[^Q]++|QQ)*+Q?").replace('Q', quote);
    }
}
