package io.coordkit.txn.core.internal;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.TxnBranch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the branches of a transaction into the bytes that transaction logs store, and back. The meaning of a stored
 * format never changes. In format 1, all numbers are big-endian. The bytes contain:
 *
 * <ul>
 *   <li>the number of branches (4 bytes);
 *   <li>for each branch: its ID, its participant and its payload. The ID and the participant are each stored as a
 *       length (1 byte) and that many ASCII characters. The payload is stored as a length (4 bytes) and that many
 *       bytes.
 * </ul>
 *
 * Nothing follows the last branch.
 */
public final class BranchCodec {
    public static final int FORMAT = 1;

    private BranchCodec() {}

    public static byte[] encode(List<TxnBranch> branches) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(branches.size());
            for (TxnBranch branch : branches) {
                writeName(out, branch.id());
                writeName(out, branch.participant());
                out.writeInt(branch.payload().size());
                out.write(branch.payload().toByteArray());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** The number of bytes that {@link #encode} returns. */
    public static long size(List<TxnBranch> branches) {
        return branches.stream()
                .mapToLong(branch -> 6L
                        + branch.id().length()
                        + branch.participant().length()
                        + branch.payload().size())
                .reduce(Integer.BYTES, Long::sum);
    }

    /**
     * Reads the branches from these bytes.
     *
     * @throws IOException if the format is unknown or the bytes are damaged
     */
    public static List<TxnBranch> decode(int format, byte[] bytes) throws IOException {
        if (format != FORMAT) {
            throw new IOException("format " + format + " is unknown to this version, which knows format " + FORMAT);
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int count = in.readInt();
        List<TxnBranch> branches = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                branches.add(new TxnBranch(readName(in), readName(in), readPayload(in)));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("damaged: " + e.getMessage(), e);
        }
        if (in.read() != -1) {
            throw new IOException("damaged: bytes follow the last branch");
        }
        return branches;
    }

    private static void writeName(DataOutputStream out, String name) throws IOException {
        byte[] ascii = name.getBytes(StandardCharsets.US_ASCII);
        out.writeByte(ascii.length);
        out.write(ascii);
    }

    private static String readName(DataInputStream in) throws IOException {
        return new String(readExactly(in, in.readUnsignedByte()), StandardCharsets.US_ASCII);
    }

    private static Payload readPayload(DataInputStream in) throws IOException {
        return Payload.of(readExactly(in, in.readInt()));
    }

    public static byte[] readExactly(DataInputStream in, int length) throws IOException {
        // A damaged length must not allocate more memory than the bytes take.
        if (length < 0 || length > in.available()) {
            throw new IOException("damaged: a length of " + length + " with " + in.available() + " bytes left");
        }
        return in.readNBytes(length);
    }
}
