package io.coordkit.jdbc.internal.source;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.StoreSetting;
import java.util.Properties;
import java.util.regex.Pattern;

/** What a driver gets in addition to the URL when it opens a connection. Thread-safe. */
public final class DriverLogin {
    /** For a URL that contains the account. */
    public static final DriverLogin NONE = of(new Properties());

    private static final Pattern PASSWORD_IN_URL =
            Pattern.compile("(?i)[?&;(,]\\s*password\\s*=[^&;,)]|//[^/?;@]*:[^/?;@]+@");

    private final Properties fixed = new Properties();
    private final Credentials account;

    private DriverLogin(Properties properties, Credentials account) {
        properties.stringPropertyNames().forEach(name -> fixed.setProperty(name, properties.getProperty(name)));
        this.account = account;
    }

    /** Copies settings for the driver, usually {@code user} and {@code password}. */
    public static DriverLogin of(Properties properties) {
        return new DriverLogin(properties, Credentials.NONE);
    }

    /**
     * Reads the settings {@code user}, {@code password} and {@code password-file}.
     *
     * @param keyStart the prefix before the three keys, such as {@code worker-}; may be empty
     * @throws io.coordkit.ConfigurationException if the file cannot be used, or there is also another password. Some
     *     drivers prefer a password in the URL, and would ignore the file
     */
    public static DriverLogin of(Settings settings, String keyStart, String url) {
        boolean isTwice =
                StoreSetting.PASSWORD_FILE.after(keyStart).find(settings).isPresent()
                        && PASSWORD_IN_URL.matcher(url).find();
        return new DriverLogin(
                new Properties(), Credentials.of(settings, keyStart, null, isTwice ? "in the URL" : null));
    }

    /** Returns whether the password comes from a file, and so may change. */
    public boolean rotates() {
        return account.rotates();
    }

    /** Returns the properties for one new connection. Reads the password file if there is one. */
    public Properties properties() {
        Properties properties = (Properties) fixed.clone();
        account.user().ifPresent(user -> properties.setProperty("user", user));
        account.password().ifPresent(password -> properties.setProperty("password", password));
        return properties;
    }
}
