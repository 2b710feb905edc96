package io.coordkit.txn.core.internal.detached;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.core.internal.files.DetachedFileLog;
import io.coordkit.txn.core.internal.sql.DetachedSqlLog;
import io.coordkit.txn.internal.LogAccess;
import java.net.URI;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Path;

/** Opens the transaction log that a coordinator's settings name, for a process that runs no coordinator. */
public final class DetachedLogs {
    private DetachedLogs() {}

    /**
     * Does not connect yet. The caller closes the result.
     *
     * @param settings those below {@code coordkit.tcc} or {@code coordkit.two-phase}
     * @throws ConfigurationException if they name no log that another process can open
     */
    public static LogAccess open(Settings settings) {
        String key = settings.fullKey("log");
        String uri = TccSetting.LOG.find(settings).orElseGet(() -> TccSetting.JDBC_URL.get(settings));
        if (uri.startsWith("jdbc:")) {
            return new DetachedSqlLog(key, uri, DriverLogin.of(settings, "", uri), StoreSetting.SCHEMA.find(settings));
        }
        try {
            return new DetachedFileLog(Path.of(URI.create(uri)));
        } catch (IllegalArgumentException | FileSystemNotFoundException e) {
            throw new ConfigurationException(key + " must be a JDBC URL or a URI such as file:/var/lib/shop/txn, was '"
                    + LogText.excerpt(JdbcUrl.place(uri)) + "'");
        }
    }
}
