package io.coordkit.samples.service;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/**
 * An embedded H2 database, which is created if it does not exist.
 *
 * @param file the path without the suffix {@code .mv.db}
 */
public record H2Database(Path file) implements Database {
    private static final String SUFFIX = ".mv.db";
    private static final String SCRIPTS = "classpath:/io/coordkit/txn/tcc/tables/h2/R__coordkit_txn_tcc_";
    private static final int ALREADY_OPEN = 90020;
    private static final int CACHED_STATEMENTS = 100;
    private static final int PAGE_BYTES = 4_096;
    private static final Duration MAX_COMPACT_TIME = Duration.ofSeconds(10);

    /**
     * Makes the path absolute.
     *
     * @throws StartupException if the path has a semicolon, because H2 would read the rest as settings
     */
    public H2Database {
        if (file.toString().contains(";")) {
            throw new StartupException("--db-file must not contain a semicolon, was '" + file + "'");
        }
        file = file.toAbsolutePath().normalize();
    }

    @Override
    public HikariDataSource open() {
        try {
            Files.createDirectories(file.getParent());
        } catch (IOException e) {
            throw new StartupException("the directory of database " + file + " cannot be created: " + e, e);
        }
        HikariDataSource pool = pool();
        if (!lacksColumns(pool)) {
            return pool;
        }
        pool.close();
        addColumns();
        return pool();
    }

    private HikariDataSource pool() {
        try {
            return new HikariDataSource(Database.pool(String.valueOf(file.getFileName()), url()));
        } catch (PoolInitializationException e) {
            throw refusal(e);
        }
    }

    /** Whether the guard table is from one of the first three releases. */
    private static boolean lacksColumns(DataSource database) {
        List<String> columns = Jdbi.create(database)
                .withHandle(sql -> sql.select(
                                "SELECT column_name FROM information_schema.columns WHERE table_name = 'COORDKIT_TCC_GUARD'")
                        .mapTo(String.class)
                        .list());
        return !columns.isEmpty() && !columns.contains("SENT_NAME");
    }

    /** Changes a copy of the file, because H2 can lose a table if it crashes while it adds a column. */
    private void addColumns() {
        Path original = Path.of(file + SUFFIX);
        Path copy = Path.of(file + "-upgrade" + SUFFIX);
        try {
            Files.copy(original, copy, StandardCopyOption.REPLACE_EXISTING);
            Jdbi.create("jdbc:h2:file:" + file + "-upgrade").useHandle(sql -> {
                sql.execute("RUNSCRIPT FROM ?", SCRIPTS + "001.sql");
                sql.execute("RUNSCRIPT FROM ?", SCRIPTS + "002.sql");
            });
            Files.move(copy, original, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | JdbiException e) {
            throw new StartupException("database " + file + " cannot be upgraded, and is unchanged: " + e, e);
        }
    }

    @Override
    public XADataSource forTwoPhase() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url());
        return source;
    }

    /**
     * The URL sets a higher timeout for compacting the file. Each commit writes a block of the file that is mostly
     * empty. H2 removes the empty space when it closes the database, for at most 200 ms by default. This is far too
     * short for such a file.
     *
     * <p>By default, a connection keeps only its last 8 statements. One order needs more, so each would be parsed again.
     *
     * <p>Each commit writes every changed page again, with all pages above it. Pages of the default 16 kB would double the
     * size of these writes.
     */
    private String url() {
        return "jdbc:h2:file:" + file + ";WRITE_DELAY=0;MAX_COMPACT_TIME=" + MAX_COMPACT_TIME.toMillis()
                + ";LOCK_TIMEOUT=10000;DB_CLOSE_ON_EXIT=FALSE;QUERY_CACHE_SIZE=" + CACHED_STATEMENTS
                + ";PAGE_SIZE=" + PAGE_BYTES;
    }

    private StartupException refusal(PoolInitializationException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getErrorCode() == ALREADY_OPEN) {
                return new StartupException("database " + file + " is in use by another process", failure);
            }
        }
        return new StartupException("database " + file + " cannot be opened: " + failure.getMessage(), failure);
    }
}
