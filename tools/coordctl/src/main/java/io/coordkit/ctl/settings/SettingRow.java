package io.coordkit.ctl.settings;

import io.coordkit.internal.logging.Addresses;

/**
 * One effective setting, without secrets.
 *
 * @param origin such as {@code application.yml} or {@code variable}, and the origins of its placeholders
 */
public record SettingRow(String key, String value, String origin) {
    /** Shows only the values of known keys, because a misspelt one may have a password. */
    static SettingRow masked(String key, String value, String origin) {
        boolean isShown = !isSecret(key) && (key.startsWith("spring.") || RelaxedKeys.isKnown(key));
        boolean isAccount = RelaxedKeys.lastWord(key).matches(".*user(name)?"); // such as app@azure
        return new SettingRow(key, !isShown ? "***" : isAccount ? value : Addresses.masked(value), origin);
    }

    static boolean isSecret(String key) {
        return RelaxedKeys.lastWord(key).matches(".*(password|secret)");
    }
}
