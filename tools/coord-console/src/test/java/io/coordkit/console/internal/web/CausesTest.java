package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.AttentionSummary.Group;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.spi.Operation;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many items with one cause hide no other cause. In {@code make soak}, they are 100,000 of each kind. */
@Tag("extended")
class CausesTest {
    private static final int COPIES = TestSize.of(1_100, 100_000);
    private static final long MANY = COPIES + 1L;

    private static String database(String kind) {
        Servers servers = Servers.shared();
        return switch (kind) {
            case "PostgreSQL" -> servers.postgreSql().createDatabase(Shop.newName());
            case "MariaDB" -> servers.mariaDb().createDatabase(Shop.newName());
            default -> servers.h2().createDatabase(Shop.newName());
        };
    }

    private static Section section(Shop shop, String name) {
        return LiveSections.of(LiveParts.of(shop.kit)).stream()
                .filter(section -> section.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Also checks that the page can open the oldest item of each cause, and lists as many items as it has counted. */
    private static AttentionSummary assertCauses(Section section, long total, Tuple... causes)
            throws InterruptedException {
        long start = System.nanoTime();
        AttentionSummary attention = section.attention();
        System.out.printf("Counted %d %s in %d ms%n", total, section.name(), (System.nanoTime() - start) / 1_000_000);
        assertThat(attention.groups())
                .extracting(Group::cause, Group::count, Group::example)
                .containsExactly(causes);
        assertThat(attention.count()).isEqualTo(total);
        assertThat(attention.groups().get(0).since()).isBefore(Instant.now().minus(Duration.ofSeconds(COPIES - 1)));
        for (Group group : attention.groups()) {
            assertThat(section.show(group.example())).isPresent();
            if (group.count() < 10_000) {
                assertThat(keys(section, group)).hasSize((int) group.count()).contains(group.example());
            }
        }
        return attention;
    }

    private static List<String> keys(Section section, Group group) throws InterruptedException {
        List<String> keys = new ArrayList<>();
        String after = "";
        do {
            SectionPage page = section.list(new SectionQuery(group.filters(), after, SectionQuery.MAX_ROWS));
            page.rows().stream().map(SectionRow::key).forEach(keys::add);
            after = page.next();
        } while (!after.isEmpty());
        return keys;
    }

    @ParameterizedTest
    @ValueSource(strings = {"H2", "PostgreSQL", "MariaDB"})
    void transactionsSagasAndMessages_areCountedByCause(String kind) throws Exception {
        try (Shop shop = new Shop(database(kind))) {
            shop.order("order-1", "inventory");
            shop.checkout("saga-1", "pay");
            shop.checkout("saga-2", "ship");
            String mail = shop.message("mail", "ada");
            String sms = shop.message("sms", "ada");
            shop.kit
                    .outbox()
                    .inTransaction(connection -> shop.kit.outbox().send(connection, "sms", "ada", new byte[1]));
            shop.error = "A long page (of HTML): " + "x".repeat(2_000);
            shop.order("order-2", "inventory", "payment");
            Copies copies = new Copies(shop.database, COPIES);
            copies.ofTransaction("order-1");
            copies.ofSaga("saga-1");
            String oldestMail = copies.ofMessage(mail);

            AttentionSummary transactions = assertCauses(
                    section(shop, "transactions"),
                    MANY + 1,
                    tuple("Participant 'inventory' has not acknowledged the decision", MANY + 1, copies.oldest()),
                    tuple("Participant 'payment' has not acknowledged the decision", 1L, "order-2"));
            assertThat(transactions.groups().get(0).detail()).contains("refused for " + copies.oldest());
            assertThat(transactions.groups().get(1).detail())
                    .contains("A long page")
                    .doesNotContain("inventory");
            assertCauses(
                    section(shop, "sagas"),
                    MANY + 1,
                    tuple("Saga 'checkout': step 'pay' has failed", MANY, copies.oldest()),
                    tuple("Saga 'checkout': step 'ship' has failed", 1L, "saga-2"));
            AttentionSummary messages = assertCauses(
                    section(shop, "messages"),
                    MANY + 1,
                    tuple("The delivery to 'mail' has failed", MANY, oldestMail),
                    tuple("The delivery to 'sms' has failed", 1L, sms));
            assertThat(messages.groups()).extracting(Group::othersWaiting).containsExactly(0L, 1L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"H2", "PostgreSQL", "MariaDB"})
    void branches_areCountedByCause(String kind) throws Exception {
        String database = database(kind);
        Copies copies = new Copies(database, COPIES);
        for (boolean isExternal : List.of(false, true)) {
            try (FailingBranch branch = new FailingBranch(database, isExternal, Operation.CONFIRM)) {
                Section section = branch.section();
                assertThat(section.attention()).isEqualTo(AttentionSummary.NONE);
                copies.ofBranch(isExternal ? "coordkit_tcc_outside" : "coordkit_tcc_guard", "order-1");
                assertThat(section.act(new ActionRequest("stop", "order-1/1", "", "ada", "to check"))
                                .kind())
                        .isEqualTo(ActionResult.Kind.DONE);

                assertCauses(
                        section,
                        MANY,
                        tuple(
                                "Branch of 'card': still open 5 minutes after its deadline",
                                MANY - 1,
                                copies.oldest() + "/1"),
                        tuple("Branch of 'card': an operator has stopped its call", 1L, "order-1/1"));
            }
        }
    }

    @Test
    void searchAmongManyBranches_takesFewQueries_andMissesNone() throws Exception {
        String database = database("PostgreSQL");
        int copies = BranchAdmins.SEARCH_PAGE + 100;
        try (FailingBranch branch = new FailingBranch(database, false, Operation.CONFIRM)) {
            Section section = branch.section();
            new Copies(database, copies).ofBranch("coordkit_tcc_guard", "order-1");
            section.act(new ActionRequest("stop", "order-1/1", "", "ada", "to check"));
            List<Group> groups = section.attention().groups();
            Map<String, String> stopped = groups.getLast().filters();

            SectionPage first = section.list(new SectionQuery(stopped, "", 50));
            SectionPage second = section.list(new SectionQuery(stopped, first.next(), 50));

            assertThat(first.rows()).isEmpty();
            assertThat(second.rows()).extracting(SectionRow::key).containsExactly("order-1/1");
            assertThat(second.next()).isEmpty();
            assertThat(keys(section, groups.getFirst())).hasSize(copies).doesNotHaveDuplicates();
        }
    }

    @Test
    void logInFiles_isCountedToo(@TempDir Path folder) throws Exception {
        try (Shop shop = new Shop(database("H2"), "file:" + folder)) {
            shop.order("order-1", "inventory");
            shop.order("order-2", "inventory", "payment");

            assertThat(section(shop, "transactions").attention().groups())
                    .extracting(Group::count, Group::example)
                    .containsExactly(tuple(2L, "order-1"), tuple(1L, "order-2"));
        }
    }

    @Test
    void adminThatTheApplicationHasWrapped_isCountedToo() throws Exception {
        try (Shop shop = new Shop()) {
            String mail = shop.message("mail", "ada");
            String sms = shop.message("sms", "ada");
            String oldest = new Copies(shop.database, 1_100).ofMessage(mail);
            OutboxAdmin wrapped = (OutboxAdmin) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {OutboxAdmin.class},
                    (proxy, method, arguments) ->
                            method.invoke(shop.kit.outbox().admin(), arguments));

            assertThat(new MessageSection(() -> wrapped).attention().groups())
                    .extracting(Group::count, Group::example)
                    .containsExactly(tuple(1_101L, oldest), tuple(1L, sms));
        }
    }
}
