package io.coordkit.ctl;

import io.coordkit.config.internal.PercentEncoding;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Locale;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Opens the URLs of MySQL's Connector/J with MariaDB's driver, because the archive may not contain Connector/J. The two
 * drivers differ in percent-encoding and in the settings for TLS, so these are translated.
 */
final class MySqlUrls implements Driver {
    private static final String SCHEME = "jdbc:mysql:";
    private static final Pattern ACCOUNT = Pattern.compile("//([^/:@]*)(?::([^/@]*))?@");

    /** Does nothing if the user has added Connector/J. */
    static void register() {
        if (MySqlUrls.class.getResource("/com/mysql/cj/jdbc/Driver.class") == null) {
            try {
                DriverManager.registerDriver(new MySqlUrls());
            } catch (SQLException e) {
                throw new IllegalStateException("The driver for " + SCHEME + " could not be registered", e);
            }
        }
    }

    @Override
    public @Nullable Connection connect(String url, Properties given) throws SQLException {
        if (!acceptsURL(url)) {
            return null;
        }
        String[] parts = url.substring(SCHEME.length()).split("\\?", 2);
        Properties properties = new Properties();
        for (String parameter : (parts.length > 1 ? parts[1] : "").split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length > 1) {
                properties.setProperty(pair[0], decode(pair[1].replace('+', ' ')));
            }
        }
        Matcher account = ACCOUNT.matcher(parts[0]);
        if (account.find()) {
            properties.setProperty("user", decode(account.group(1)));
            properties.setProperty("password", account.group(2) == null ? "" : decode(account.group(2)));
        }
        properties.putAll(given);
        return open("jdbc:mariadb:" + account.replaceFirst("//"), properties);
    }

    private static String decode(String text) throws SQLException {
        try {
            return PercentEncoding.decode(text);
        } catch (IllegalArgumentException e) { // not passed on, because it quotes a part of the text
            throw new SQLException("The URL has a malformed percent sign. Write %25 for it");
        }
    }

    private static Connection open(String url, Properties properties) throws SQLException {
        String mode = tlsMode(properties);
        properties.keySet().removeIf(key -> key.toString().equalsIgnoreCase("useSSL"));
        properties.setProperty("sslMode", mode.equals("PREFERRED") ? "REQUIRED" : mode);
        Driver mariaDb = DriverManager.getDriver(url);
        try {
            return mariaDb.connect(url, properties);
        } catch (SQLException e) {
            if (!mode.equals("PREFERRED")
                    || !String.valueOf(e.getMessage()).contains("ssl not enabled in the server")) {
                throw e;
            }
            properties.setProperty("sslMode", "DISABLED");
            return mariaDb.connect(url, properties);
        }
    }

    /** Returns the mode that Connector/J would use. MariaDB's driver knows all of them except {@code PREFERRED}. */
    private static String tlsMode(Properties properties) {
        String mode = properties.getProperty("sslMode");
        if (mode != null) {
            return mode.toUpperCase(Locale.ROOT);
        }
        if (properties.getProperty("useSSL", "").matches("(?i)false|no")) {
            return "DISABLED";
        }
        if (properties.getProperty("verifyServerCertificate", "").matches("(?i)true|yes")) {
            return "VERIFY_CA";
        }
        return properties.getProperty("requireSSL", "").matches("(?i)true|yes") ? "REQUIRED" : "PREFERRED";
    }

    @Override
    public boolean acceptsURL(String url) {
        return url.startsWith(SCHEME);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties given) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }
}
