package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The account with which a client logs in to a store. It comes from the store's URI, or from the settings {@code user},
 * {@code password} and {@code password-file}. The file is read for each login, so that the password can change without
 * a restart. Thread-safe.
 */
public final class Credentials {

    /** No user and no password. */
    public static final Credentials NONE = new Credentials(null, null, null);

    private static final Logger log = LoggerFactory.getLogger(Credentials.class);

    /** The greatest size of a password file. Access tokens of cloud providers have several thousand bytes. */
    private static final int MAX_BYTES = 64 * 1024;

    private final @Nullable String user;
    private final @Nullable PasswordFile file;
    private volatile @Nullable String password;

    private Credentials(@Nullable String user, @Nullable String password, @Nullable PasswordFile file) {
        this.user = user;
        this.password = password;
        this.file = file;
    }

    /** Returns an account whose password never changes. */
    public static Credentials fixed(@Nullable String user, @Nullable String password) {
        return new Credentials(user, password, null);
    }

    /**
     * Reads the settings, and the password file if there is one.
     *
     * @param keyStart the prefix before the three keys, such as {@code worker-} or {@code sentinel-}; may be empty
     * @param uriUser the user in the store's URI; null or empty if there is none
     * @param uriPassword the password in the store's URI; null or empty if there is none
     * @throws ConfigurationException if the user or the password is given twice, or the file cannot be used
     */
    public static Credentials of(
            Settings settings, String keyStart, @Nullable String uriUser, @Nullable String uriPassword) {
        String userKey = keyStart + StoreSetting.USER.name();
        String passwordKey = keyStart + StoreSetting.PASSWORD.name();
        String fileKey = keyStart + StoreSetting.PASSWORD_FILE.name();
        Optional<String> inUri = Optional.ofNullable(uriUser).filter(text -> !text.isEmpty());
        Optional<String> user = settings.text(userKey);
        if (user.isPresent() && inUri.isPresent() && !user.equals(inUri)) {
            throw new ConfigurationException(
                    settings.fullKey(userKey) + " is set, but the URI names another user. Remove one of the two");
        }
        Optional<String> passwordInUri = Optional.ofNullable(uriPassword).filter(text -> !text.isEmpty());
        Optional<String> password = settings.text(passwordKey);
        Optional<String> path = settings.text(fileKey);
        if (password.isPresent() && path.isPresent()) {
            throw new ConfigurationException(
                    "Set either " + settings.fullKey(passwordKey) + " or " + settings.fullKey(fileKey) + ", not both");
        }
        if (passwordInUri.isPresent() && (password.isPresent() || path.isPresent())) {
            throw new ConfigurationException(settings.fullKey(path.isPresent() ? fileKey : passwordKey)
                    + " is set, but the URI also contains a password. Remove it from the URI, and set the user in "
                    + settings.fullKey(userKey));
        }
        String name = user.or(() -> inUri).orElse(null);
        if (path.isEmpty()) {
            return fixed(name, password.or(() -> passwordInUri).orElse(null));
        }
        PasswordFile file = new PasswordFile(settings.fullKey(fileKey), path.get());
        return new Credentials(name, file.read(), file);
    }

    /** Returns the user's name, or empty for the store's default user. */
    public Optional<String> user() {
        return Optional.ofNullable(user);
    }

    /** Returns whether the password comes from a file, and so may change. */
    public boolean rotates() {
        return file != null;
    }

    /**
     * Returns the password for a new login, or empty if there is none. If the file cannot be read at this moment, for
     * example because it is being replaced, this method warns and returns the last password.
     */
    public Optional<String> password() {
        if (file != null) {
            try {
                password = file.read();
            } catch (ConfigurationException e) {
                log.warn("{}. The last password from this file is used", e.getMessage());
            }
        }
        return Optional.ofNullable(password);
    }

    /** A file that contains only a password, and perhaps a byte order mark and line breaks at its end. */
    private record PasswordFile(String key, String path) {

        String read() {
            byte[] bytes;
            try (InputStream in = Files.newInputStream(Path.of(path))) {
                bytes = in.readNBytes(MAX_BYTES + 1);
            } catch (IOException | InvalidPathException e) {
                // Without the path and the cause, because a password may have been set here by mistake.
                throw unusable("cannot be read (" + e.getClass().getSimpleName() + ")");
            }
            if (bytes.length > MAX_BYTES) {
                throw unusable("has more than " + MAX_BYTES + " bytes");
            }
            String text = decode(bytes);
            int start = text.startsWith("\uFEFF") ? 1 : 0;
            int end = text.length();
            while (end > start && isLineBreak(text.charAt(end - 1))) {
                end--;
            }
            String password = text.substring(start, end);
            if (password.isEmpty() || password.chars().anyMatch(PasswordFile::isLineBreak)) {
                throw unusable(
                        password.isEmpty() ? "is empty" : "has several lines, but must contain only the password");
            }
            return password;
        }

        private String decode(byte[] bytes) {
            boolean utf16 = bytes.length >= 2 && (bytes[0] & 0xfe) == 0xfe && (bytes[0] ^ bytes[1]) == 1;
            Charset charset = utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
            try {
                return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            } catch (CharacterCodingException e) {
                throw unusable("must be saved as UTF-8");
            }
        }

        private static boolean isLineBreak(int character) {
            return character == '\n' || character == '\r';
        }

        private ConfigurationException unusable(String reason) {
            return new ConfigurationException("The file that " + key + " names " + reason);
        }
    }
}
