package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The bean {@link Inbox} stores its IDs under the name of the application. */
class RenamedApplicationTest {
    private final DataSource source = RunningApplication.h2();

    static class NoBeans {}

    private AnnotationConfigApplicationContext application(String name, String service) {
        var context = SmallApplication.with(
                NoBeans.class,
                "coordkit.outbox.database=app:database",
                "spring.application.name=" + name,
                "coordkit.name=" + service);
        context.registerBean(DataSource.class, () -> source);
        return context;
    }

    private boolean receives(AnnotationConfigApplicationContext context) throws SQLException {
        try (context) {
            context.refresh();
            return context.getBean(Inbox.class).once("message-1", connection -> {});
        }
    }

    @Test
    void aNewName_isRejected_untilABeanKeepsTheOldOne() throws SQLException {
        assertThat(receives(application("shop", "orders"))).isTrue();

        assertThatThrownBy(() -> receives(application("store", "orders")))
                .hasStackTraceContaining("outbox.inbox(\"shop\")");

        var repaired = application("store", "orders");
        repaired.registerBean(Inbox.class, () -> repaired.getBean(Outbox.class).inbox("shop"));
        assertThat(receives(repaired)).isFalse();
        assertThat(receives(application("billing", "billing"))).isTrue();
    }

    @Test
    void aNewName_isAccepted_ifTheOldInboxIsEmpty() throws SQLException {
        try (var context = application("shop", "orders")) {
            context.refresh();
            context.getBean(Inbox.class);
        }

        assertThat(receives(application("store", "orders"))).isTrue();
    }
}
