package io.coordkit.servers;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.MySqlServer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;

/** Servers of MySQL on loopback, in a group whose members are all primaries. */
final class MySqlGroup implements AutoCloseable {
    static final String FRESH_READS = "group_replication_consistency='BEFORE'";

    private static final String JOIN = """
            SET sql_log_bin = 0;
            CREATE USER joiner IDENTIFIED BY 'test-only';
            GRANT ALL ON *.* TO joiner;
            INSTALL PLUGIN group_replication SONAME 'group_replication.so';
            RESET BINARY LOGS AND GTIDS;
            SET GLOBAL group_replication_group_name = '%s';
            SET GLOBAL group_replication_single_primary_mode = OFF;
            SET GLOBAL group_replication_communication_stack = MYSQL;
            SET GLOBAL group_replication_ssl_mode = REQUIRED;
            SET GLOBAL group_replication_recovery_use_ssl = ON;
            SET GLOBAL group_replication_local_address = '%s';
            SET GLOBAL group_replication_group_seeds = '%s';
            SET GLOBAL group_replication_bootstrap_group = %s;
            START GROUP_REPLICATION USER = 'joiner', PASSWORD = 'test-only'
            """;
    private static final String ONLINE =
            "SELECT 1 FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'";

    private final UUID name = UUID.randomUUID();
    private final List<MySqlServer> members = new ArrayList<>();

    /** Returns when the new member accepts statements. */
    void addMember() {
        MySqlServer member = MySqlServer.startWith(
                "--server-id=" + (members.size() + 1),
                "--report-host=127.0.0.1",
                "--log-bin=binlog",
                "--replica-parallel-workers=1", // so that a large transaction delays the later ones
                "--gtid-mode=ON",
                "--enforce-gtid-consistency=ON",
                "--performance-schema=ON");
        members.add(member);

        JdbcTemplate sql = Sql.at(member.jdbcUrl("") + "&allowMultiQueries=true");
        sql.execute(JOIN.formatted(name, member.address(), members.get(0).address(), members.size() == 1));
        Patiently.await(
                "the member has joined",
                Part.WAIT,
                () -> sql.queryForList(ONLINE).size() == members.size());
    }

    /** Returns the URLs of a new database, one for each member. */
    List<String> createDatabase() {
        String database = Sql.newName();
        return members.stream().map(member -> member.createDatabase(database)).toList();
    }

    @Override
    public void close() {
        members.forEach(MySqlServer::close);
    }
}
