package io.coordkit.txn.twophase;

import java.util.List;
import org.jdbi.v3.core.Jdbi;

/** Lets the server note who inserts each commit into a log: a branch by last-resource commit, or the log itself. */
final class DecisionWatch {
    private final Jdbi database;

    /** @param url of a database that already has a log */
    DecisionWatch(String url) {
        database = Jdbi.create(url);
        database.useHandle(db -> {
            db.execute("CREATE TABLE watched (gid TEXT, branches BYTEA, by_branch BOOLEAN, settings TEXT)");
            db.execute(
                    "CREATE FUNCTION watch() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN INSERT INTO"
                            + " watched SELECT NEW.gid, NEW.branches, current_query() LIKE '%WITH written AS%',"
                            + " current_setting('synchronous_commit') || ' ' || current_setting('client_min_messages');"
                            + " RETURN NULL; END $$");
            db.execute("CREATE TRIGGER watch AFTER INSERT ON coordkit_txn_log FOR EACH ROW WHEN (NEW.state = 1)"
                    + " EXECUTE FUNCTION watch()");
        });
    }

    /** Creates the table {@code watched} on MySQL. Only the connections of branches hold such a named lock. */
    static void onMySql(String url) {
        Jdbi.create(url).useHandle(db -> {
            db.execute("CREATE TABLE watched (gid VARBINARY(200), by_branch INT)");
            db.execute(
                    "CREATE TRIGGER watch AFTER INSERT ON coordkit_txn_log FOR EACH ROW INSERT INTO watched SELECT"
                            + " NEW.gid, IS_USED_LOCK(CONCAT('ck2p ', CONNECTION_ID())) IS NOT NULL FROM DUAL WHERE NEW.state = 1");
        });
    }

    private List<String> query(String sql, Object... arguments) {
        return database.withHandle(
                db -> db.select(sql, arguments).mapTo(String.class).list());
    }

    /** The gids that a branch has committed. */
    List<String> byBranch() {
        return query("SELECT gid FROM watched WHERE by_branch");
    }

    /** The gids that the log has committed, although they have a branch in the database of that name. */
    List<String> byLog(String name) {
        return query(
                "SELECT gid FROM watched WHERE NOT by_branch AND position(convert_to(?, 'UTF8') IN branches) > 0",
                name);
    }

    /** The values of {@code synchronous_commit} and {@code client_min_messages} at each commit. */
    List<String> settings() {
        return query("SELECT settings FROM watched");
    }
}
