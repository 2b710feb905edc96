package io.coordkit.txn.internal;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognises the repeat of a failure, so that it does not reject an operator's action. Errors often contain a time, a
 * duration or the ID of a request. So words with digits are ignored, except status codes such as 503.
 */
public final class FailureDigest {
    private static final Pattern AMOUNT = Pattern.compile("\\d{1,19} (ms|s|min|h|attempts)\\b");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[^\\p{L}\\d_.:-]+");
    private static final Pattern LASTING_WORD = Pattern.compile("\\D*|[45]\\d\\d[.:]?");

    private FailureDigest() {}

    /** Returns up to 8 hexadecimal digits. */
    public static String of(String error) {
        return Integer.toHexString(BETWEEN_WORDS
                .splitAsStream(AMOUNT.matcher(error).replaceAll(""))
                .filter(LASTING_WORD.asMatchPredicate())
                .collect(Collectors.joining(" "))
                .hashCode());
    }
}
