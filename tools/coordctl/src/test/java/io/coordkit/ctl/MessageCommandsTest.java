package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.testkit.server.FreePort;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class MessageCommandsTest {
    private static List<String> ids(SagaShop shop, String options) {
        return TxnShop.values(
                shop.ctl(("message ls -o json " + options).split(" ", 0)).expect(ExitCode.DONE), "id");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void blockedMessages_areShownAndResolved(TxnShop.Store store) throws SQLException {
        try (SagaShop shop = new SagaShop(store.create())) {
            String poison = shop.blocked("a", TxnShop.PAYLOAD);
            String behind = shop.send("mail", "a", "behind");
            String other = shop.blocked("b\u001b", "other");

            assertThat(shop.ctl("message", "show", poison).expect(ExitCode.DONE).out())
                    .contains("no answer from db://", "coordctl message skip " + poison + " --reason TEXT")
                    .containsPattern("payload bytes: +9")
                    .doesNotContain("hush", TxnShop.PAYLOAD);
            assertThat(shop.ctl("message", "ls").out()).contains("b\\u001b").doesNotContain("hush");
            assertThat(shop.ctl("message", "backlog", "-o", "json").out())
                    .contains("\"destination\":\"mail\",\"messages\":3,\"blocked\":2,\"oldest\":\"PT");
            assertThat(ids(shop, "")).containsExactly(poison, behind, other);
            assertThat(ids(shop, "--state=attention")).containsExactly(poison, other);
            assertThat(ids(shop, "--key=a")).containsExactly(poison, behind);
            assertThat(ids(shop, "--key=a --state=attention")).containsExactly(poison);
            assertThat(List.of("--destination=fax", "--older-than=1d", "--state=skipped"))
                    .allSatisfy(filter -> assertThat(ids(shop, filter)).isEmpty());

            shop.ctl("message", "retry", behind).expect(ExitCode.FAILED);
            shop.ctl("message", "skip", poison, "--reason=x", "--if-failures=7").expect(ExitCode.BUSY);
            shop.ctl("message", "skip", poison, "--reason=x", "--if-revision=1.0")
                    .expect(ExitCode.BUSY);
            shop.ctl("message", "skip", poison, "--reason=malformed", "--if-failures=1", "--operator=ada")
                    .expect(ExitCode.DONE);
            shop.awaitDelivery("behind");
            assertThat(ids(shop, "--state=skipped")).containsExactly(poison);
            assertThat(shop.ctl("message", "show", poison).expect(ExitCode.DONE).out())
                    .contains("ada", "malformed")
                    .doesNotContain("hush", TxnShop.PAYLOAD);
            shop.ctl("message", "retry", poison).expect(ExitCode.NOT_FOUND);
            shop.ctl("message", "show", "none").expect(ExitCode.NOT_FOUND);

            shop.down.clear();
            shop.ctl("message", "retry", "--destination=mail").expect(ExitCode.DONE);
            shop.awaitDelivery("other");
            assertThat(shop.done).containsExactly("behind sent", "other sent");
        }
    }

    @Test
    void skipWithARevision_outlastsARepeatOfTheSameFailure() throws SQLException {
        try (SagaShop shop = new SagaShop(TxnShop.Store.POSTGRESQL.create())) {
            String poison = shop.blocked("a", "poison");
            String revision = TxnShop.values(shop.ctl("message", "show", poison, "-o", "json"), "revision")
                    .get(0);
            shop.ctl("message", "retry", poison).expect(ExitCode.DONE);
            TxnShop.await(
                    "the repeat",
                    () -> shop.kit.outbox().admin().show(poison).orElseThrow().failures() == 2);

            shop.ctl("message", "skip", poison, "--reason=x", "--if-failures=1").expect(ExitCode.BUSY);
            shop.ctl("message", "skip", poison, "--reason=x", "--if-revision", revision)
                    .expect(ExitCode.DONE);
        }
    }

    @Test
    void destinationsWithoutSender_arePaged_andNeedAttentionAfterSomeMinutes() throws Exception {
        String url = TxnShop.Store.POSTGRESQL.create();
        try (SagaShop shop = new SagaShop(url)) {
            List<String> sent = new ArrayList<>();
            for (String destination : List.of("Z", "Z", "Z", "a", "b", "b")) {
                sent.add(shop.send(destination, "k", "text"));
            }
            MessageSection section = new MessageSection(shop.kit.outbox()::admin);

            for (int limit : List.of(1, 2, 4, 7)) {
                List<String> listed = new ArrayList<>();
                String after = "";
                do {
                    SectionPage page = section.list(new SectionQuery(Map.of(), after, limit));
                    assertThat(page.rows()).hasSizeLessThanOrEqualTo(limit).allSatisfy(row -> listed.add(row.key()));
                    after = page.next();
                } while (!after.isEmpty());
                assertThat(listed).isEqualTo(sent);
            }

            TxnShop.execute(
                    url, "UPDATE coordkit_outbox SET created_ms = created_ms - 3600000 WHERE destination = 'b'");
            assertThat(section.attention().groups())
                    .singleElement()
                    .satisfies(group -> assertThat(group.cause()).startsWith("No process delivers to 'b'"));
            assertThat(ids(shop, "--older-than=50m")).isEqualTo(sent.subList(4, 6));
            shop.stuck(shop.checkout, "a", "pay");
            DoctorRun.of(shop.settings)
                    .has("warning", "coordkit_outbox", "coordctl message backlog")
                    .has("warning", "coordkit_saga", "coordctl saga ls --state attention")
                    .hasNo("problem", "unchecked");

            assertThat(shop.ctl("message", "backlog").out()).contains("Check that a process delivers");
            shop.kit.outbox().deliverTo("b", message -> shop.done.add(message.id()));
            TxnShop.await("the deliveries", () -> shop.done.contains(sent.get(5)));
            assertThat(shop.done).containsSubsequence(sent.subList(4, 6));
        }
    }

    @Test
    void databaseThatDoesNotAnswer_hasItsExitCode() {
        String uri = "jdbc:postgresql://127.0.0.1:" + FreePort.find() + "/x?password=s3cret";

        assertThat(Ctl.run("message", "ls", "--uri", uri)
                        .expect(ExitCode.UNREACHABLE)
                        .err())
                .doesNotContain("s3cret");
    }

    @Test
    void messagesThatKillTheirProcess_areEndedByThePrintedCommands() throws Exception {
        String url = TxnShop.Store.POSTGRESQL.create();
        try (SagaShop shop = new SagaShop(url)) {
            String repaired = shop.send("print", "a", "text");
            String hopeless = shop.send("print", "b", "text");
            long claimAfterFourDeaths = 0x0dead04L << 36;
            TxnShop.execute(url, "UPDATE coordkit_outbox SET due_ms = 1, claim = " + claimAfterFourDeaths);
            String behind = shop.send("print", "b", "text");
            shop.kit.outbox().deliverTo("print", message -> shop.done.add(message.id()));
            TxnShop.await(
                    "attention",
                    () -> shop.kit.outbox().admin().blocked("print", "", 2).size() == 2);
            assertThat(ids(shop, "--state=attention")).containsExactly(repaired, hopeless);
            assertThat(shop.ctl("message", "show", repaired).out())
                    .contains("5 processes have died")
                    .doesNotContain("next attempt", "by itself");

            followAdvice(shop, repaired, "message retry " + repaired).expect(ExitCode.DONE);
            followAdvice(shop, hopeless, "message skip " + hopeless + " --reason TEXT")
                    .expect(ExitCode.DONE);

            TxnShop.await("the deliveries", () -> shop.done.size() >= 2);
            assertThat(shop.done).containsExactlyInAnyOrder(repaired, behind);
        }
    }

    @Test
    void messageThatAlwaysHangs_isSkippedByThePrintedCommand() throws Exception {
        try (SagaShop shop =
                new SagaShop(TxnShop.Store.POSTGRESQL.create(), Map.of("coordkit.outbox.call-timeout", "PT1S"))) {
            String hanging = shop.send("print", "a", "text");
            String behind = shop.send("print", "a", "text");
            shop.kit.outbox().deliverTo("print", message -> {
                new CountDownLatch(message.id().equals(hanging) ? 1 : 0).await();
                shop.done.add(message.id());
            });
            TxnShop.await(
                    "attention",
                    () -> !shop.kit.outbox().admin().blocked("print", "", 1).isEmpty());
            assertThat(shop.ctl("message", "show", hanging).out()).contains("No answer within PT1S");

            followAdvice(shop, hanging, "message skip " + hanging + " --reason TEXT")
                    .expect(ExitCode.DONE);

            TxnShop.await("the next message", () -> shop.done.equals(List.of(behind)));
        }
    }

    private static Ctl followAdvice(SagaShop shop, String id, String command) {
        assertThat(shop.ctl("message", "show", id).out()).contains("coordctl " + command);
        return shop.ctl(command.split(" ", 0));
    }
}
