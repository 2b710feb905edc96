package io.coordkit.ctl.doctor;

import io.coordkit.CoordException;
import io.coordkit.ctl.settings.Application;
import io.coordkit.internal.Secrets;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.sql.Failure;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.Tables;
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
    public static List<StoreUse> of(Application application) {
        Stores stores = new Stores(application);
        return stores.parts().stream()
                .flatMap(part -> stores.of(part).stream())
                .map(store -> store.uri().startsWith("jdbc:")
                        ? withTables(store)
                        : StoreUse.ofKeys(store.part(), store.uri(), store.settings(), store.keyStart()))
                .toList();
    }

    private static StoreUse withTables(Store store) {
        try (Connection connection = DatabaseChecks.connect(store, TIMEOUT)) {
            Statements sql = DatabaseChecks.limited(connection, TIMEOUT);
            Tables tables = Tables.of(sql, store.schema());
            for (String name : store.tables()) {
                tables.find(sql, name);
            }
            return StoreUse.ofTables(store.part(), connection.getMetaData().getURL(), tables.names());
        } catch (SQLException e) {
            return unknown(store, Failure.reason(e));
        } catch (CoordException e) {
            return unknown(store, String.valueOf(e.getMessage()));
        }
    }

    private static StoreUse unknown(Store store, String reason) {
        return new StoreUse(store.part(), store.uri(), "tables unknown: " + Secrets.hide(reason));
    }
}
