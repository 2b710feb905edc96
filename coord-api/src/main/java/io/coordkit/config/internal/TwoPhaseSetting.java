package io.coordkit.config.internal;

import java.time.Duration;
import java.util.List;

/** The settings that two-phase commit has in addition to {@link TccSetting}. */
public final class TwoPhaseSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.two-phase.");

    public static final Setting<Duration> SCAN_EVERY = TABLE.duration("scan-every", "5s", "10ms", "1h")
            .help("How often each database is scanned for prepared branches that wait for a decision");
    public static final Setting<Boolean> ONE_PHASE = TABLE.flag("one-phase", false)
            .help("Whether a transaction that uses only one database commits there directly, [in one"
                    + " phase](transactions.md#one-phase)");
    public static final Setting<Boolean> LAST_RESOURCE = TABLE.flag("last-resource", true)
            .help("Whether a branch in the log's own database [commits with the"
                    + " decision](transactions.md#last-resource-commit), instead of being prepared");
    public static final Setting<Boolean> LAST_RESOURCE_ON_MYSQL = TABLE.flag("last-resource-on-mysql", true)
            .help("Whether `last-resource` also applies to a log in [MySQL 8.0.30 or"
                    + " later](transactions.md#last-resource-commit-on-mysql)");
    public static final Setting<Boolean> KEEP_LOCKS = TABLE.flag("keep-locks", true)
            .help("Whether a MySQL branch that has changed nothing [keeps its row"
                    + " locks](../guides/two-phase-commit.md#mysql-8-mariadb-1011-or-later) during local work and"
                    + " participants' prepares");
    public static final Setting<Boolean> LAZY_BEGIN = TABLE.flag("lazy-begin", false)
            .help("Whether a transaction on PostgreSQL [begins with its first"
                    + " statement](transactions.md#lazy-begin), which saves a round trip for each database");
    public static final Setting<String> JDBC_URL = TABLE.text("databases.<name>.jdbc-url", "URI")
            .unset("required")
            .range(
                    "`jdbc:postgresql:…`, `jdbc:mysql:…` (also for MariaDB), `jdbc:mariadb:…`, `jdbc:h2:…`, or [`app:` and a"
                            + " bean's name](../guides/spring-two-phase.md)")
            .help("A database that transactions write to");
    public static final Setting<String> SCHEMA = TABLE.text("databases.<name>.schema")
            .unset("`coordkit.two-phase.schema`")
            .range("an existing schema")
            .help("The schema of [Coordkit's tables](../guides/two-phase-commit.md#what-databases-need) in this"
                    + " database. Without any such setting, they are where the first connection finds them.");
    public static final Setting<Integer> MAX_CONNECTIONS = TABLE.number("databases.<name>.max-connections", 1, 1000)
            .byDefault(32)
            .help("How many transactions of this coordinator may use the database at the same time. Further"
                    + " transactions wait for up to 5 s, and then fail. For a pool that is declared with `app:`, the default is"
                    + " at least its size, and the wait is its own.");
    public static final Setting<Duration> IDLE_TIMEOUT = TABLE.duration(
                    "databases.<name>.idle-timeout", "1m", "1s", "8h")
            .help("How long a connection may be idle before the server closes it. Not used on H2,"
                    + " or for `@Transactional`.");
    public static final Setting<Duration> ANSWER_TIMEOUT = TABLE.duration(
                    "databases.<name>.answer-timeout", "1m", "1s", "8h")
            .help("The timeout for a response from the database, after which the connection is closed. Not used for"
                    + " your statements in `@Transactional`.");

    static {
        TABLE.share("databases.<name>.", List.of(StoreSetting.USER, StoreSetting.PASSWORD, StoreSetting.PASSWORD_FILE));
    }

    private TwoPhaseSetting() {}
}
