package io.coordkit.txn.twophase;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Short codes for the names under which coordinators call the participants of one database. After a crash, the XA ID is
 * all that is known of a prepared branch: PostgreSQL hides its rows. The ID has no room for a name, so it has the
 * name's code. Each code is stored with its name once, before its first use. Thread-safe.
 */
final class ParticipantCodes {
    private static final int MIN_LENGTH = 2;

    private final OpenDatabase database;
    private final Map<String, String> codes = new ConcurrentHashMap<>();
    private final Map<String, String> names = new ConcurrentHashMap<>();

    ParticipantCodes(OpenDatabase database) {
        this.database = database;
    }

    /** Returns the shortest beginning of the name's hash that no other name has taken, in capital letters. */
    String code(String name) {
        for (int length = MIN_LENGTH; !codes.containsKey(name); length++) {
            String code = letters(name).substring(0, length);
            if (ask(sql -> database.names().keepParticipant(sql, code, name)).equals(name)) {
                names.put(code, name);
                codes.put(name, code);
            }
        }
        return Objects.requireNonNull(codes.get(name));
    }

    private static String letters(String name) {
        StringBuilder letters = new StringBuilder();
        Payload.of(name.getBytes(StandardCharsets.US_ASCII))
                .sha256()
                .chars()
                .forEach(digit -> letters.appendCodePoint('A' + HexFormat.fromHexDigit(digit)));
        return letters.toString();
    }

    /** Returns the coordinator's name for the branch's participant; empty if it is unknown. */
    String sentName(BranchXid xid) {
        String code = xid.participantCode();
        if (!code.isEmpty() && !names.containsKey(code)) {
            ask(sql -> database.names().participant(sql, code)).ifPresent(name -> names.put(code, name));
        }
        return names.getOrDefault(code, "");
    }

    /** Returns a refusal if the branch, which has the call's gid and number, is of another log or participant. */
    Optional<BranchReply> refusal(BranchXid xid, BranchCall call) {
        String log = xid.isDecidedBy(call.origin().home()) ? call.origin().home() : xid.home();
        BranchIdentity found = BranchIdentity.of(xid.gid(), xid.number())
                .inLog(log, xid.coordinator().toString())
                .sentTo(sentName(xid));
        BranchIdentity.Difference difference = found.compare(BranchIdentity.withoutRequest(call));
        return difference.isForeign() ? Optional.of(found.refuse(call, difference)) : Optional.empty();
    }

    private <T> T ask(OpenDatabase.Question<T> question) {
        try {
            return database.ask(question);
        } catch (SQLException e) {
            throw new CallFailedException("Database '" + database.name() + "' failed", e);
        }
    }
}
