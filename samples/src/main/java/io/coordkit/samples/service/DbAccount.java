package io.coordkit.samples.service;

import io.coordkit.sql.JdbcUrl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The options for the kind of database and its account. All programs have them. */
public final class DbAccount {
    @Option(
            names = "--db",
            paramLabel = "KIND",
            converter = DbKind.Flag.class,
            description =
                    "The kind of database: ${COMPLETION-CANDIDATES} (default: h2, embedded, in files). Use mysql for"
                            + " MariaDB too.",
            showDefaultValue = Visibility.NEVER)
    private @Nullable DbKind kind;

    @Option(
            names = "--db-user",
            paramLabel = "NAME",
            description =
                    "The database account for --db=mysql or postgresql (default: the one in the URL, ?user=NAME). Set its"
                            + " password in the environment variable " + DbPassword.VARIABLE + ".")
    private @Nullable String user;

    @Option(
            names = "--db-password-file",
            paramLabel = "FILE",
            description = "Read the password from the first line of this file instead.")
    private @Nullable Path passwordFile;

    /** The chosen kind of database. */
    public DbKind kind() {
        return kind == null ? DbKind.H2 : kind;
    }

    /** Whether any of these options was given. */
    public boolean isGiven() {
        return kind != null || user != null || passwordFile != null;
    }

    /**
     * Checks that an option was not given together with a kind of database that does not have it.
     *
     * @param when the kind of database without this option
     * @param value the value of the option; null if the option was not given
     * @throws StartupException if that kind was chosen and the option was given; the message names the option and its
     *     value
     */
    public void refuse(DbKind when, String flag, @Nullable Object value) {
        if (kind() == when && value != null) {
            throw new StartupException(flag + " cannot be used with --db=" + when + ", was '"
                    + (flag.endsWith("-db") || flag.endsWith("-url") ? JdbcUrl.place(value.toString()) : value)
                    + "'");
        }
    }

    /** Rejects account options for H2, which needs no account. */
    public void refuseOnH2() {
        refuse(DbKind.H2, "--db-user", user);
        refuse(DbKind.H2, "--db-password-file", passwordFile);
    }

    /**
     * Returns the URL of a database on a server.
     *
     * @throws StartupException if it is missing or malformed, or if it and {@code --db-user} both name an account
     */
    public ServerUrl url(String flag, @Nullable String value) {
        if (value == null) {
            throw new StartupException("--db=" + kind() + " needs " + flag + " " + ServerUrl.shape(kind()));
        }
        ServerUrl url = ServerUrl.parse(kind(), flag, value);
        if (user != null && url.hasUser()) {
            throw new StartupException(flag + " '" + url.place() + "' has the parameter 'user', and --db-user is '"
                    + user + "'. Use only one of them");
        }
        return url;
    }

    /** The password, if there is one. */
    Optional<String> password() {
        return DbPassword.from(System.getenv(DbPassword.VARIABLE), passwordFile);
    }

    /** Returns the database at a URL, with this account. */
    Database at(String flag, ServerUrl url) {
        return new ServerDatabase(flag, url, Optional.ofNullable(user), password());
    }

    /** The same options for a service, which inherits the environment variables. */
    public List<String> flags() {
        List<String> flags = new ArrayList<>(List.of("--db", kind().toString()));
        if (user != null) {
            flags.addAll(List.of("--db-user", user));
        }
        if (passwordFile != null) {
            flags.addAll(
                    List.of("--db-password-file", passwordFile.toAbsolutePath().toString()));
        }
        return flags;
    }
}
