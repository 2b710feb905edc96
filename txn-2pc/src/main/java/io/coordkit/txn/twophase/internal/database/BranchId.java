package io.coordkit.txn.twophase.internal.database;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The ID of a transaction's branch in a database. Its text has five parts with colons between them: number, deadline,
 * connection, serial number and owner. The deadline, the connection and the serial number are in base 36. A transaction
 * can run again with the same global ID (gid). The connection and the serial number then distinguish the branches of
 * the two runs. In a participant's branch, capital letters can follow the serial number, see {@code ParticipantCodes}.
 * No release reads that part, so all releases accept the letters.
 *
 * @param text the whole ID, as databases and transaction logs store it
 * @param number the branch's number in its transaction. A coordinator knows a participant's branch by this number, and
 *     a branch in its own database by the whole text
 * @param deadline the transaction's deadline by the log's clock; no commit is decided after it
 * @param connection the number of the connection on which the branch began
 * @param owner a short random ID that shows which coordinators or participants the branch belongs to, see
 *     {@link ResourceName#owner}; empty until the branch begins
 */
record BranchId(String text, String number, Instant deadline, long connection, String owner) {
    static final int RADIX = 36;

    private static final char SEPARATOR = ':';
    private static final int PARTS = 5;
    private static final int SERIALS = RADIX * RADIX;
    private static final Pattern NOT_CODE = Pattern.compile("[^A-Z]+");

    /** Creates an ID without an owner. */
    static BranchId of(String number, Instant deadline, long connection, int serial) {
        long millis = deadline.toEpochMilli();
        String text = number
                + SEPARATOR
                + Long.toString(millis, RADIX)
                + SEPARATOR
                + Long.toString(connection, RADIX)
                + SEPARATOR
                + Integer.toString(Math.floorMod(serial, SERIALS), RADIX);
        return new BranchId(text, number, Instant.ofEpochMilli(millis), connection, "");
    }

    /** Call this before {@link #ownedBy}. */
    BranchId withParticipantCode(String code) {
        return new BranchId(text + code, number, deadline, connection, owner);
    }

    /** The code of the participant's name; empty if the ID has none. */
    String participantCode() {
        return NOT_CODE.matcher(text.substring(number.length())).replaceAll("");
    }

    BranchId ownedBy(String newOwner) {
        return new BranchId(text + SEPARATOR + newOwner, number, deadline, connection, newOwner);
    }

    /** Reads an ID with an owner from its text; empty if the text is not such an ID. */
    static Optional<BranchId> parse(String text) {
        String[] parts = text.split(String.valueOf(SEPARATOR), -1);
        if (parts.length != PARTS) {
            return Optional.empty();
        }
        try {
            Instant deadline = Instant.ofEpochMilli(Long.parseLong(parts[1], RADIX));
            return Optional.of(new BranchId(text, parts[0], deadline, Long.parseLong(parts[2], RADIX), parts[4]));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
