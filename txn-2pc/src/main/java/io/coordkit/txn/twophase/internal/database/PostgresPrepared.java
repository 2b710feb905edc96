package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.Statements;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.transaction.xa.Xid;

/** Names and lists the prepared branches in a database of PostgreSQL, also those of other accounts. */
final class PostgresPrepared {
    /** The name that the driver gives to a branch: the format, the gid and the qualifier, the last two in Base64. */
    private static final Pattern NAME =
            Pattern.compile(BranchXid.FORMAT + "_([A-Za-z0-9+/=\\s]+)_([A-Za-z0-9+/=\\s]+)");

    private PostgresPrepared() {}

    /** Returns the driver's name of a branch. It contains no character that SQL would have to escape. */
    static String name(Xid xid) {
        Base64.Encoder base64 = Base64.getEncoder();
        return xid.getFormatId() + "_" + base64.encodeToString(xid.getGlobalTransactionId()) + "_"
                + base64.encodeToString(xid.getBranchQualifier());
    }

    /** Returns each prepared branch of Coordkit with the account that it belongs to. */
    static Map<BranchXid, String> accounts(Statements sql) throws SQLException {
        Map<BranchXid, String> accounts = new LinkedHashMap<>();
        sql.list(
                        row -> Map.entry(row.getString("gid"), String.valueOf(row.getString("owner"))),
                        "SELECT gid, owner FROM pg_catalog.pg_prepared_xacts WHERE database = current_database()")
                .forEach(branch -> parse(branch.getKey()).ifPresent(xid -> accounts.put(xid, branch.getValue())));
        return accounts;
    }

    private static Optional<BranchXid> parse(String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? BranchXid.parse(decoded(parts.group(1)), decoded(parts.group(2)))
                    : Optional.empty();
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /** Old versions of the driver break long texts into lines. */
    private static String decoded(String base64) {
        return new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.US_ASCII);
    }
}
