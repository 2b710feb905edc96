package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.CoordinatorId;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import javax.transaction.xa.Xid;

/**
 * The XA ID of a transaction's branch. After a crash, {@code XA RECOVER} lists these IDs, and they contain everything
 * that recovery needs. The global part is the transaction's global ID (gid). The qualifier contains the branch's ID,
 * the name of the transaction log that decides, and the coordinator that began the transaction.
 *
 * <p>Databases and transaction logs store these IDs, so their format never changes.
 *
 * @param home the name of the transaction log that decides, or its short form ({@link ShortName})
 * @param coordinator the coordinator that began the transaction; for a participant's branch, followed by the mark of
 *     its log (the first letters of the log's random ID)
 */
public record BranchXid(String gid, BranchId id, String home, CoordinatorId coordinator) implements Xid {
    /** "CK2P" in ASCII. XA IDs with another format ID belong to other software. */
    public static final int FORMAT = 0x434B3250;

    /** The maximum length of an owner in the branch's ID: a colon and four characters. */
    private static final int LENGTH_OF_OWNER = 1 + 4;
    /**
     * The maximum length of the qualifier without the names of the log and the coordinator. It is the sum of the
     * branch's ID, its owner, two spaces, the number of the coordinator's start, and the log's mark.
     */
    private static final int BESIDE_NAMES = 24 + LENGTH_OF_OWNER + 1 + 1 + 9 + 5;

    /**
     * Creates an ID without an owner. Shortens the log's name if the ID would be too long for XA.
     *
     * @param number the branch's number in its transaction
     * @param connection the number of the connection on which the branch begins
     * @param serial counts the branches that this process begins
     */
    public static BranchXid of(
            String gid, String number, Instant deadline, long connection, int serial, String home, String coordinator) {
        BranchId id = BranchId.of(number, deadline, connection, serial);
        CoordinatorId known = CoordinatorId.parse(coordinator)
                .orElseThrow(() -> new IllegalArgumentException(
                        "coordinator must be a name, a slash and the number of its start, was '"
                                + LogText.excerpt(coordinator) + "'"));
        return new BranchXid(gid, id, home, known).fitting();
    }

    /** Returns the same ID with the code of its participant's name, unless there is no room for it. */
    public BranchXid withParticipantCode(String code, String logName) {
        BranchXid longer = new BranchXid(gid, id.withParticipantCode(code), logName, coordinator).fitting();
        return longer.leavesRoomForOwner() ? longer : this;
    }

    /** Returns the same ID with an owner, see {@link ResourceName#owner}. */
    public BranchXid ownedBy(String owner) {
        return new BranchXid(gid, id.ownedBy(owner), home, coordinator);
    }

    /**
     * Returns the name under which a coordinator must register in its transaction log: its own name, or a short form
     * that fits into XA IDs. The log and the XA IDs must contain the same name. Recovery looks up the name from an XA
     * ID in the log. If it did not find the name there, it would roll back the branches of a living coordinator.
     */
    public static String fittingName(String home, String coordinatorName) {
        int room = MAXBQUALSIZE - BESIDE_NAMES;
        return ShortName.of(coordinatorName, Math.max(room - home.length(), ShortName.MIN_LENGTH));
    }

    /**
     * Returns the same ID with a short form of the log's name, if the ID is too long for XA. Returns the ID unchanged
     * if it fits, or if a shorter name does not help.
     */
    private BranchXid fitting() {
        int length = home.length() - (getBranchQualifier().length + LENGTH_OF_OWNER - MAXBQUALSIZE);
        return length >= home.length() || length < ShortName.MIN_LENGTH
                ? this
                : new BranchXid(gid, id, ShortName.of(home, length), coordinator);
    }

    /**
     * Whether the transaction log with that name decides about the branch. The branch's ID may contain a short form of
     * it.
     */
    public boolean isDecidedBy(String log) {
        return home.equals(log)
                || (home.length() >= ShortName.MIN_LENGTH && home.equals(ShortName.of(log, home.length())));
    }

    /** Reads an XA ID; empty if it belongs to other software. */
    static Optional<BranchXid> parse(Xid xid) {
        if (xid.getFormatId() != FORMAT) {
            return Optional.empty();
        }
        return parse(ascii(xid.getGlobalTransactionId()), ascii(xid.getBranchQualifier()));
    }

    /**
     * Creates the ID from the payload that the transaction log has stored for the branch. This payload is the qualifier
     * of the XA ID.
     */
    static BranchXid of(String gid, Payload payload) {
        return parse(gid, ascii(payload.toByteArray()))
                .orElseThrow(() -> new IllegalArgumentException("Not the payload of a branch in a database: " + gid));
    }

    static Optional<BranchXid> parse(String gid, String qualifier) {
        String[] parts = qualifier.split(" ", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        return CoordinatorId.parse(parts[2], BranchId.RADIX)
                .flatMap(coordinator ->
                        BranchId.parse(parts[0]).map(id -> new BranchXid(gid, id, parts[1], coordinator)));
    }

    /** The branch's whole ID as text. The transaction log knows a branch in a coordinator's own database by this ID. */
    public String branch() {
        return id.text();
    }

    /** The branch's number in its transaction, see {@link BranchId#number}. */
    public String number() {
        return id.number();
    }

    /** The transaction's deadline, see {@link BranchId#deadline}. */
    public Instant deadline() {
        return id.deadline();
    }

    /** The number of the branch's connection, see {@link BranchId#connection}. */
    public long connection() {
        return id.connection();
    }

    /** The ID that shows which coordinators or participants the branch belongs to, see {@link BranchId#owner}. */
    public String owner() {
        return id.owner();
    }

    public Payload payload() {
        return Payload.of(getBranchQualifier());
    }

    /** Whether this ID has room for an owner within the maximum length of XA IDs. */
    public boolean leavesRoomForOwner() {
        return getGlobalTransactionId().length <= MAXGTRIDSIZE
                && getBranchQualifier().length + LENGTH_OF_OWNER <= MAXBQUALSIZE;
    }

    @Override
    public int getFormatId() {
        return FORMAT;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return bytes(gid);
    }

    @Override
    public byte[] getBranchQualifier() {
        return bytes(qualifier());
    }

    String qualifier() {
        return id.text() + ' ' + home + ' ' + coordinator.toString(BranchId.RADIX);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String ascii(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return "gid=" + gid + " branch=" + id.text();
    }

    /** See {@link BranchId#participantCode}. */
    public String participantCode() {
        return id.participantCode();
    }

    /** Creates the XA ID of a branch that begins on the connection with that number. The ID has no owner yet. */
    @FunctionalInterface
    public interface Naming {
        BranchXid name(long connection);
    }
}
