package io.coordkit;

/**
 * Thrown if a setting is missing, unknown or out of range, or if the backend lacks a guarantee that the settings
 * require.
 */
public final class ConfigurationException extends CoordException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should name the setting and its value. */
    public ConfigurationException(String message) {
        super(Kind.NOT_CONFIGURED, message, null);
    }

    /** Creates the exception. The message should name the setting and its value. */
    public ConfigurationException(String message, Throwable cause) {
        super(Kind.NOT_CONFIGURED, message, cause);
    }
}
