package io.coordkit.txn.core.internal.files;

import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.StateCodes;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the changes of a transaction log into the bytes that its files (segments) store, and back. All numbers are
 * big-endian. A text or a blob is stored as its length in bytes (4 bytes), followed by the bytes. A change is stored as
 * its kind (1 byte) and a blob. The blob contains for each kind:
 *
 * <ul>
 *   <li>1, chain: the number of the previous segment, how many of its bytes are valid, and the number of the oldest
 *       segment that is needed. Each has 8 bytes;
 *   <li>2, put: the entry of a transaction, see below;
 *   <li>3, finished, and 4, forgotten: the number of gids (4 bytes), and each gid (ASCII);
 *   <li>5, put with facts: the same as 2, then four ASCII texts. These are the kind of coordinator, the code of the
 *       abort, the participant that caused the abort, and the traceparent.
 * </ul>
 *
 * The entry of a transaction contains, in this order:
 *
 * <ul>
 *   <li>the gid, which is the global transaction ID (ASCII);
 *   <li>the state (1 byte): 1 committing, 2 aborting, 3 committed, 4 aborted;
 *   <li>the epoch (8 bytes), the coordinator (ASCII) and the reason (UTF-8);
 *   <li>the deadline and the time of the decision (8 bytes each), in milliseconds since 1970 UTC;
 *   <li>1 if the transaction needs attention, otherwise 0 (1 byte), and the note (UTF-8);
 *   <li>the branches, a blob in format 1 of {@link BranchCodec}.
 * </ul>
 *
 * Segments of format 1 contain the kinds 1 to 4. Segments of format 2 contain the kinds 1, 3, 4 and 5.
 *
 * <p>The {@linkplain TxnFacts#value value} of a commit directly follows its put, in the same frame. Release 8 takes
 * unknown kinds and further bytes for damage, but ignores a forgotten gid that it does not have. So the value is a change
 * of kind 4 with one text: {@code value}, a space, and the value. No gid contains a space. Release 8 drops the
 * value when it writes the entry again.
 */
public final class ChangeCodec {
    private static final int CHAIN = 1;
    private static final int PUT = 2;
    private static final int FINISHED = 3;
    private static final int FORGOTTEN = 4;
    private static final int PUT_WITH_FACTS = 5;
    private static final int BRANCHES = 1;

    private static final String VALUE = "value ";

    private ChangeCodec() {}

    public static void write(DataOutputStream out, LogChange change) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int kind;
        try (DataOutputStream body = new DataOutputStream(bytes)) {
            switch (change) {
                case LogChange.Chain chain -> {
                    kind = CHAIN;
                    body.writeLong(chain.previous());
                    body.writeLong(chain.previousEnd());
                    body.writeLong(chain.oldest());
                }
                case LogChange.Put put -> {
                    kind = PUT_WITH_FACTS;
                    writeEntry(body, put.entry());
                    writeFacts(body, put.entry().facts());
                }
                case LogChange.Finished finished -> {
                    kind = FINISHED;
                    writeGids(body, finished.gids());
                }
                case LogChange.Forgotten forgotten -> {
                    kind = FORGOTTEN;
                    writeGids(body, forgotten.gids());
                }
            }
        }
        out.writeByte(kind);
        writeBlob(out, bytes.toByteArray());
        if (change instanceof LogChange.Put put && !put.entry().facts().value().isEmpty()) {
            write(
                    out,
                    new LogChange.Forgotten(List.of(VALUE + put.entry().facts().value())));
        }
    }

    /**
     * Reads the changes from these bytes.
     *
     * @throws IOException if the bytes are damaged or of an unknown kind
     */
    public static List<LogChange> read(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        List<LogChange> changes = new ArrayList<>();
        while (in.available() > 0) {
            int kind = in.readUnsignedByte();
            DataInputStream body = new DataInputStream(new ByteArrayInputStream(readBlob(in)));
            add(changes, readChange(kind, body));
            if (body.available() > 0) {
                throw new IOException("bytes follow a change of kind " + kind);
            }
        }
        return changes;
    }

    /** Adds a change that was read. A value becomes a part of the put before it. */
    private static void add(List<LogChange> changes, LogChange change) {
        int last = changes.size() - 1;
        if (change instanceof LogChange.Forgotten forgotten
                && forgotten.gids().size() == 1
                && forgotten.gids().get(0).startsWith(VALUE)
                && last >= 0
                && changes.get(last) instanceof LogChange.Put put) {
            String value = forgotten.gids().get(0).substring(VALUE.length());
            changes.set(last, new LogChange.Put(put.entry().withValue(value)));
        } else {
            changes.add(change);
        }
    }

    private static LogChange readChange(int kind, DataInputStream body) throws IOException {
        return switch (kind) {
            case CHAIN -> new LogChange.Chain(body.readLong(), body.readLong(), body.readLong());
            case PUT -> new LogChange.Put(readEntry(body, in -> TxnFacts.NONE));
            case PUT_WITH_FACTS -> new LogChange.Put(readEntry(body, ChangeCodec::readFacts));
            case FINISHED -> new LogChange.Finished(readGids(body));
            case FORGOTTEN -> new LogChange.Forgotten(readGids(body));
            default -> throw new IOException("a change of kind " + kind + " is unknown to this version");
        };
    }

    private static void writeEntry(DataOutputStream out, LogEntry entry) throws IOException {
        TxnRecord transaction = entry.transaction();
        writeText(out, transaction.gid(), StandardCharsets.US_ASCII);
        out.writeByte(StateCodes.code(transaction.state()));
        out.writeLong(transaction.epoch());
        writeText(out, transaction.coordinator(), StandardCharsets.US_ASCII);
        writeText(out, transaction.reason(), StandardCharsets.UTF_8);
        out.writeLong(transaction.deadline().toEpochMilli());
        out.writeLong(entry.decided().toEpochMilli());
        out.writeByte(entry.needsAttention() ? 1 : 0);
        writeText(out, entry.note(), StandardCharsets.UTF_8);
        writeBlob(out, BranchCodec.encode(transaction.branches()));
    }

    /** Reads the facts, which are the last part of a transaction's entry. */
    @FunctionalInterface
    private interface Facts {
        TxnFacts read(DataInputStream in) throws IOException;
    }

    private static void writeFacts(DataOutputStream out, TxnFacts facts) throws IOException {
        for (String fact :
                List.of(facts.kind(), facts.storedAbortCode(), facts.abortParticipant(), facts.traceparent())) {
            writeText(out, fact, StandardCharsets.US_ASCII);
        }
    }

    private static TxnFacts readFacts(DataInputStream in) throws IOException {
        String kind = readText(in, StandardCharsets.US_ASCII);
        String code = readText(in, StandardCharsets.US_ASCII);
        String participant = readText(in, StandardCharsets.US_ASCII);
        String traceparent = readText(in, StandardCharsets.US_ASCII);
        return TxnFacts.ofStored(kind, code, participant, traceparent);
    }

    private static LogEntry readEntry(DataInputStream in, Facts facts) throws IOException {
        try {
            String gid = readText(in, StandardCharsets.US_ASCII);
            TxnState state = StateCodes.state(gid, in.readUnsignedByte());
            long epoch = in.readLong();
            String coordinator = readText(in, StandardCharsets.US_ASCII);
            String reason = readText(in, StandardCharsets.UTF_8);
            Instant deadline = Instant.ofEpochMilli(in.readLong());
            Instant decided = Instant.ofEpochMilli(in.readLong());
            boolean attention = in.readUnsignedByte() != 0;
            String note = readText(in, StandardCharsets.UTF_8);
            List<TxnBranch> branches = BranchCodec.decode(BRANCHES, readBlob(in));
            TxnRecord transaction = new TxnRecord(gid, state, reason, epoch, coordinator, deadline, branches);
            return new LogEntry(transaction, facts.read(in), decided, attention, note);
        } catch (IllegalArgumentException | UnreadableEntryException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void writeGids(DataOutputStream out, List<String> gids) throws IOException {
        out.writeInt(gids.size());
        for (String gid : gids) {
            writeText(out, gid, StandardCharsets.US_ASCII);
        }
    }

    private static List<String> readGids(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<String> gids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            gids.add(readText(in, StandardCharsets.US_ASCII));
        }
        return gids;
    }

    private static void writeText(DataOutputStream out, String text, Charset charset) throws IOException {
        writeBlob(out, text.getBytes(charset));
    }

    private static String readText(DataInputStream in, Charset charset) throws IOException {
        return new String(readBlob(in), charset);
    }

    private static void writeBlob(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBlob(DataInputStream in) throws IOException {
        return BranchCodec.readExactly(in, in.readInt());
    }
}
