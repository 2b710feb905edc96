package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.StoredValues.Value;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the body and the headers of a waiting or skipped message, for an operator. */
record MessageValues(OutboxSql outbox, QualifiedTable skipped) {
    List<Value> read(Statements sql, String id) throws SQLException {
        boolean hasHeaders = outbox.headers.exists(sql);
        String select = "SELECT " + outbox.body + (hasHeaders ? ", " + HeaderColumn.NAME : "") + " FROM ";
        for (QualifiedTable table : List.of(outbox.messages, skipped)) {
            Optional<List<Value>> found =
                    sql.first(row -> values(row, hasHeaders), select + table + " WHERE id = ?", id);
            if (found.isPresent()) {
                return found.get();
            }
        }
        return List.of();
    }

    private static List<Value> values(ResultSet row, boolean hasHeaders) throws SQLException {
        List<Value> values = new ArrayList<>(List.of(new Value("message", Payload.of(row.getBytes(1)))));
        byte[] headers = hasHeaders ? row.getBytes(2) : null;
        if (headers != null) {
            new TreeMap<>(MessageHeaders.decode(new String(headers, US_ASCII)))
                    .forEach((name, text) -> values.add(new Value("header " + name, Payload.of(text.getBytes(UTF_8)))));
        }
        return values;
    }
}
