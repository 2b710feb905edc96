package io.coordkit.internal.sql;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads column types inside a transaction of the application, without starting its snapshot early. Stateless. */
public final class ApplicationColumns {
    private ApplicationColumns() {}

    /**
     * Returns the definitions of at least these columns, by their names in lower case.
     *
     * @param table a plain identifier with an optional schema
     */
    public static Map<String, String> of(Statements sql, String table, List<String> columns) throws SQLException {
        if (sql.dialect().startsSnapshotAtFirstRead()) {
            return ofEmptyResult(sql, table, columns);
        }
        int dot = table.indexOf('.');
        Optional<String> schema = dot < 0 ? Optional.empty() : Optional.of(table.substring(0, dot));
        return sql.dialect().columns(sql, TableCatalog.of(sql, schema).find(sql, table.substring(dot + 1)));
    }

    private static Map<String, String> ofEmptyResult(Statements sql, String table, List<String> columns)
            throws SQLException {
        String none = "SELECT " + String.join(", ", columns) + " FROM " + table + " WHERE 1 = 0 FOR UPDATE";
        try (PreparedStatement query = sql.connection().prepareStatement(none);
                ResultSet rows = query.executeQuery()) {
            List<Map.Entry<String, String>> types = new ArrayList<>();
            for (String column : columns) {
                types.add(Map.entry(column, definition(rows.getMetaData(), types.size() + 1)));
            }
            return ColumnType.byName(types);
        }
    }

    /** The drivers report {@code TINYINT(1)} as a boolean. */
    private static String definition(ResultSetMetaData columns, int index) throws SQLException {
        String[] type = columns.getColumnTypeName(index).split(" ", 2);
        int size = columns.getPrecision(index);
        return size == 1 && type[0].matches("BIT|BOOLEAN")
                ? "TINYINT"
                : type[0] + "(" + size + ", " + columns.getScale(index) + ") " + (type.length > 1 ? type[1] : "");
    }
}
