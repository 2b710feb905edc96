package io.coordkit.spring.internal.participant;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.Statements;
import io.coordkit.spring.internal.transaction.DynamicDataSources;
import io.coordkit.sql.JdbcUrl;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;

/**
 * Rejects at the start a step whose {@code @DS} of dynamic-datasource names another database. The step's transaction
 * begins before that aspect runs. The runner finds other routes only when a statement runs. Needs {@code spring-jdbc}.
 */
final class RoutedSteps {
    private static final Logger log = LoggerFactory.getLogger(RoutedSteps.class);

    private RoutedSteps() {}

    /** @throws io.coordkit.ConfigurationException if the step would write to another database than it names */
    static void requireDatabaseOf(DataSource source, StepMethod step) {
        Optional<String> key = step.annotationValue(DynamicDataSources.ANNOTATION)
                .filter(value -> !value.startsWith("#")); // an expression has a value only during a call
        if (key.isPresent() && leadsElsewhere(source, key.get())) {
            throw step.mistake(
                    "has @DS(\"" + key.get() + "\"), but would write to the default database and schema, because its"
                            + " transaction begins first. Remove @DS. Define a DataSource and a transaction manager for that"
                            + " database, use them in the steps, and set transactionManager of @Participant");
        }
    }

    private static boolean leadsElsewhere(DataSource source, String key) {
        try {
            Optional<DriverTypes.Unwrapped> router = DynamicDataSources.router(source);
            if (router.isEmpty()) {
                return false;
            }
            Method lookUp = router.get().type().getMethod("getDataSource", String.class);
            DataSource routed = (DataSource) lookUp.invoke(router.get().target(), key);
            return !address(routed).equals(address(source)) && !isReplica(routed);
        } catch (ReflectiveOperationException | MetaDataAccessException e) {
            log.warn("The database of @DS(\"{}\") cannot be checked. Steps always use the default database", key, e);
            return false;
        }
    }

    /** A step that works on a read-only database only reads. The runner checks the schema of its statements. */
    private static boolean isReplica(DataSource source) throws MetaDataAccessException {
        return JdbcUtils.extractDatabaseMetaData(source, database -> {
            Connection connection = database.getConnection();
            for (Dialect dialect : Dialect.all().toList()) {
                if (Dialect.fits(dialect, connection)) {
                    return connection.isReadOnly() || dialect.isReadOnly(new Statements(connection, dialect));
                }
            }
            return false;
        });
    }

    private static String address(DataSource source) throws MetaDataAccessException {
        return JdbcUtils.extractDatabaseMetaData(
                source,
                database -> JdbcUrl.place(database.getURL()) + " "
                        + database.getConnection().getSchema());
    }
}
