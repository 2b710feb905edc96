package io.coordkit.jdbc.internal.source;

import io.coordkit.BackendUnreachableException;
import io.coordkit.CoordException;
import io.coordkit.internal.sql.DatabaseStartFailure;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.WrappedUrls;
import java.util.regex.Pattern;

/** Lets the tools of operators open an embedded H2 database, whose files only one process can use at a time. */
public final class EmbeddedFiles {
    private static final int IN_USE = 90020;
    private static final Pattern URL = Pattern.compile("(?i)jdbc:h2:(?!mem:|tcp:|ssl:)(?!.*;AUTO_SERVER=TRUE).*");

    /** Settings that would create something, keep the database open, or collide with those that are added. */
    private static final Pattern DROPPED =
            Pattern.compile("(?i);(INIT|DB_CLOSE_DELAY|IFEXISTS|ACCESS_MODE_DATA|TRACE_LEVEL_FILE)=(\\\\.|[^;])*+");

    private EmbeddedFiles() {}

    /** Whether the database of this URL may have its files open in this process. */
    public static boolean mayBeOpenHere(String url) {
        return WrappedUrls.plain(url).matches("(?is)jdbc:h2:(?!mem:|tcp:|ssl:).*");
    }

    /** Whether a connection to this URL keeps other processes out of the database. */
    public static boolean isUrl(String url) {
        return URL.matcher(WrappedUrls.plain(url)).matches();
    }

    /**
     * Returns a URL that creates no database, and closes the files with its last connection. Returns the URLs of other
     * databases unchanged.
     *
     * @param writes false if the files must stay as they are
     */
    public static String existing(String url, boolean writes) {
        return isUrl(url)
                ? DROPPED.matcher(url).replaceAll("").replaceFirst(";$", "") + ";IFEXISTS=TRUE;TRACE_LEVEL_FILE=0"
                        + (writes ? "" : ";ACCESS_MODE_DATA=r")
                : url;
    }

    /** As {@link DatabaseStartFailure#of}, with a clear message if the application has the files open. */
    public static CoordException failure(String database, Throwable failure) {
        return SqlFailureKind.cause(failure)
                .filter(cause -> cause.getErrorCode() == IN_USE)
                .<CoordException>map(cause -> new BackendUnreachableException(
                        database + " is in use by the application. Embedded H2 opens only while the application is"
                                + " down. Stop the application, or use its own console",
                        cause))
                .orElseGet(() -> DatabaseStartFailure.of(database, failure));
    }
}
