package io.coordkit.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.hibernate.GeneratedIdShapesTest.Box;
import io.coordkit.hibernate.GeneratedIdShapesTest.Line;
import io.coordkit.hibernate.GeneratedIdTest.Numbered;
import io.coordkit.hibernate.GeneratedIdTest.Parcel;
import jakarta.persistence.Entity;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;

/** A new segment sequence starts above the IDs in the tables of its entities. */
class ExistingRowsTest {
    @Entity(name = "item")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    abstract static class Item extends Numbered<Long> {}

    @Entity(name = "book")
    static class Book extends Item {}

    private static long firstId(String rows, Class<?>... entities) throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                Coordkit kit = Coordkit.on(database).open()) {
            statement.execute(rows);
            Configuration configuration = new Configuration();
            List.of(entities).forEach(configuration::addAnnotatedClass);
            configuration.getProperties().putAll(HibernateIds.settings(kit::ids));
            configuration.getProperties().put("hibernate.connection.datasource", database);
            SessionFactory sessions = configuration.buildSessionFactory();
            sessions.close();
            return kit.ids("parcel").next();
        }
    }

    private static String table(String name, String ids) {
        return "CREATE TABLE " + name + " (id BIGINT, shop INT DEFAULT 1); INSERT INTO " + name + " (id) VALUES " + ids
                + ";";
    }

    @Test
    void theGreatestIdOfAllTablesCounts() throws SQLException {
        assertThat(firstId(table("parcel", "5, 9500") + table("book", "70"), Parcel.class, Item.class, Book.class))
                .isEqualTo(9_501);
        assertThat(firstId(table("parcel", "5") + table("book", "70"), Parcel.class, Item.class, Book.class))
                .isEqualTo(71);
    }

    @Test
    void anExistingCounter_ignoresTheRows() throws SQLException {
        String counter = "CREATE TABLE id_generator (biz_type VARCHAR(9), max_id BIGINT, step INT, version INT);"
                + " INSERT INTO id_generator VALUES ('parcel', 40, 10, 0);";
        assertThat(firstId(counter + table("parcel", "40, 2147483647"), Parcel.class))
                .isEqualTo(41);
    }

    @Test
    void aPartOfAnIdCounts() throws SQLException {
        assertThat(firstId(table("box", "40"), Box.class)).isEqualTo(41);
        assertThat(firstId(table("line", "50"), Line.class)).isEqualTo(51);
    }

    @Test
    void snowflakeIdsAndMissingTables_areIgnored() throws SQLException {
        assertThat(firstId(table("parcel", "7, 397276943155200000"), Parcel.class, Box.class))
                .isEqualTo(8);
    }
}
