package io.coordkit.ctl.doctor;

import io.coordkit.CoordException;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Describes the stores in the settings of an application, as the application logs them at its start. */
public final class StoreList {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private StoreList() {}

    /**
     * Asks each SQL database where the tables are, and changes nothing. If a database does not tell, its entry says why.
     *
     * @throws io.coordkit.ConfigurationException if a store is not known for sure
     */
    public static List<StoreUse> of(ApplicationSettings application) {
        StoreFinder stores = new StoreFinder(application);
        return stores.parts().stream()
                .flatMap(part -> stores.of(part).stream())
                .map(store -> store.uri().startsWith("jdbc:")
                        ? withTables(store)
                        : StoreUse.ofKeys(store.part(), store.uri(), store.settings(), store.keyStart()))
                .toList();
    }

    private static StoreUse withTables(ConfiguredStore store) {
        try (Connection connection = DatabaseChecks.connect(store, TIMEOUT)) {
            Statements sql = DatabaseChecks.limited(connection, TIMEOUT);
            TableCatalog tables = TableCatalog.of(sql, store.schema());
            for (String name : store.tables()) {
                tables.find(sql, name);
            }
            // Another driver may stand in for MySQL's, and would report its own scheme.
            String url = store.uri().startsWith("jdbc:mysql:")
                    ? store.uri()
                    : connection.getMetaData().getURL();
            return StoreUse.ofTables(store.part(), url, tables.names());
        } catch (SQLException e) {
            return unknown(store, SqlFailureKind.reason(e));
        } catch (CoordException e) {
            return unknown(store, String.valueOf(e.getMessage()));
        }
    }

    private static StoreUse unknown(ConfiguredStore store, String reason) {
        return new StoreUse(store.part(), store.uri(), "tables unknown: " + SecretMasking.hide(reason));
    }
}
