package io.coordkit.txn.tcc;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TxnOrigin;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The branch ID of a child in a call chain, such as {@code 2.1.Zq3x0aB7cdK1f9mW2eRt}. The parent's service may have no
 * row for a child whose parent was rolled back. So the ID itself says who can answer for the child. IDs are stored, and
 * the way to compute them never changes.
 *
 * <p>The request is no part of the ID. So the child refuses a retry with another request, and never holds two
 * reservations for one call. The first cannot be cancelled instead: that cancel could arrive after a third attempt has
 * adopted it.
 *
 * @param parent the parent's branch ID
 * @param number counts the calls of the parent's try to this child, from 1
 * @param owner a hash of the parent participant's own name
 * @param root a hash of the name of the log that decides
 * @param child a hash of the child's name
 */
record ChildId(String parent, int number, String owner, String root, String child) {
    /** What the other parts leave of 32 characters. */
    static final int MAX_PARENT = 8;

    private static final Pattern TEXT = Pattern.compile("(.{1,8})\\.(\\d{1,2})\\.([\\w-]{6})([\\w-]{4})([\\w-]{10})");

    static ChildId of(BranchCall parent, String owner, int number, String child) {
        return new ChildId(
                parent.branch(), number, ownerOf(owner), rootOf(parent.origin().home()), hash(child, 10));
    }

    static Optional<ChildId> parse(String branch) {
        Matcher parts = TEXT.matcher(branch);
        return parts.matches()
                ? Optional.of(new ChildId(
                        parts.group(1),
                        Integer.parseInt(parts.group(2)),
                        parts.group(3),
                        parts.group(4),
                        parts.group(5)))
                : Optional.empty();
    }

    /** Whether a parent has sent this origin, and not a coordinator. */
    static boolean isOfChild(TxnOrigin origin) {
        return ofParent(origin).isPresent();
    }

    /** Returns the root's coordinator, given the origin of a child. */
    static Optional<CoordinatorId> ofParent(TxnOrigin origin) {
        return CoordinatorId.parse(origin.coordinator()).flatMap(CoordinatorId::ofParent);
    }

    static String ownerOf(String participant) {
        return hash(participant, 6);
    }

    static String rootOf(String home) {
        return hash(home, 4);
    }

    private static String hash(String text, int length) {
        byte[] bytes = HexFormat.of()
                .parseHex(Payload.of(text.getBytes(StandardCharsets.US_ASCII)).sha256());
        return Base64.getUrlEncoder().encodeToString(bytes).substring(0, length);
    }

    @Override
    public String toString() {
        return parent + "." + number + "." + owner + root + child;
    }
}
