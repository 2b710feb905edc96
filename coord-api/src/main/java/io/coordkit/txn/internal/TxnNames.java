package io.coordkit.txn.internal;

import io.coordkit.internal.logging.LogText;
import java.util.regex.Pattern;

/**
 * Checks that global transaction IDs (gids), branch IDs and other names are valid. Transaction logs, participants and
 * network formats all use these same checks.
 */
public final class TxnNames {
    private static final int MAX_GID = 64;
    private static final int MAX_BRANCH = 32;
    private static final int MAX_NAME = 64;
    private static final int MAX_COORDINATOR = 96;
    private static final Pattern BUSINESS_CODE = Pattern.compile("[A-Za-z0-9_-]{1,23}");

    private TxnNames() {}

    /**
     * Checks and returns a gid, which is the global ID of a transaction.
     *
     * @throws IllegalArgumentException unless it is 1 to 64 printable ASCII characters without spaces
     */
    public static String gid(String gid) {
        return check("gid", gid, MAX_GID);
    }

    /**
     * Checks and returns a branch ID.
     *
     * @throws IllegalArgumentException unless it is 1 to 32 printable ASCII characters without spaces
     */
    public static String branch(String branch) {
        return check("branch", branch, MAX_BRANCH);
    }

    /**
     * Checks and returns a name of a participant.
     *
     * @throws IllegalArgumentException unless it is 1 to 64 printable ASCII characters without spaces
     */
    public static String participant(String participant) {
        return check("participant", participant, MAX_NAME);
    }

    /**
     * Checks and returns the name of a transaction log, which is called {@code home} in settings.
     *
     * @throws IllegalArgumentException unless it is 1 to 64 printable ASCII characters without spaces
     */
    public static String home(String home) {
        return check("home", home, MAX_NAME);
    }

    /**
     * Checks and returns the name that a user has given to a coordinator. The log adds a number to it at each start.
     *
     * @throws IllegalArgumentException unless it is 1 to 64 printable ASCII characters without spaces
     */
    public static String coordinatorName(String name) {
        return check("coordinator name", name, MAX_NAME);
    }

    /**
     * Checks and returns the ID of a coordinator in its log, which consists of its name and the number of its start.
     *
     * @throws IllegalArgumentException unless it is 1 to 96 printable ASCII characters without spaces
     */
    public static String coordinator(String coordinator) {
        return check("coordinator", coordinator, MAX_COORDINATOR);
    }

    /**
     * Checks and returns a business code, which is a participant's own code for a refusal.
     *
     * @throws IllegalArgumentException unless it is 1 to 23 ASCII letters, digits, hyphens and underscores
     */
    public static String businessCode(String code) {
        if (!isBusinessCode(code)) {
            throw new IllegalArgumentException(
                    "business code must be 1 to 23 ASCII letters, digits, hyphens and underscores, was '"
                            + LogText.excerpt(code) + "'");
        }
        return code;
    }

    /** Whether the text is a valid business code. Use this for texts from other processes, which may be malformed. */
    public static boolean isBusinessCode(String text) {
        return BUSINESS_CODE.matcher(text).matches();
    }

    private static String check(String field, String value, int max) {
        // Databases may cut long names silently. They may also ignore case, accents or trailing blanks in comparisons.
        if (value.isEmpty() || value.length() > max || !isPrintableAscii(value)) {
            throw new IllegalArgumentException(field + " must be 1 to " + max
                    + " printable ASCII characters without spaces, was '" + LogText.excerpt(value) + "'");
        }
        return value;
    }

    /** Without a stream, because each call of a participant checks several names. */
    private static boolean isPrintableAscii(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) <= ' ' || value.charAt(i) >= 0x7f) {
                return false;
            }
        }
        return true;
    }
}
