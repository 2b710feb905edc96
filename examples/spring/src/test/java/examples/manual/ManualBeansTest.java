package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.TxnAbortedException;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.util.StringUtils;

/** A reader can paste the beans of all pages into one application. */
@Tag("platform")
@Tag("slow")
class ManualBeansTest extends SpringTestExample {
    private static final Path DOCS = Path.of("../../docs");
    private static final String SPRING_PAGES = "spring-(?!two-phase).*";
    private static final Pattern BEAN = Pattern.compile(
            "(?m)^ *@(?:Bean|Service|Component|Configuration|Participant)\\b.*\n.*? (\\w+)(?:\\(| \\{)");

    @Test
    void beansOfTheSpringPages_startTogether(@Autowired ApplicationContext context) throws IOException {
        assertThat(beansInPages(SPRING_PAGES))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(context::containsBean);
    }

    /** These beans need Kafka, MyBatis-Plus or a second database, so other programs compile them. */
    @Test
    void beansOfOtherPages_haveOtherNames(@Autowired ApplicationContext context) throws IOException {
        assertThat(beansInPages("(?!" + SPRING_PAGES + ").*"))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .noneMatch(context::containsBean);
    }

    @Test
    void theGrpcServer_offersTheParticipants(@Autowired Server server) {
        assertThat(server.getServices())
                .extracting(service -> service.getServiceDescriptor().getName())
                .contains("coordkit.txn.v1.Participant");
    }

    @Test
    void aPurchase_isConfirmedOrRefused(@Autowired Checkout checkout) throws InterruptedException {
        Stock.Line teapots = new Stock.Line("teapot", 2);
        long order = checkout.newOrder();
        assertThat(checkout.buy(order, teapots)).isEqualTo(1900);
        assertThat(checkout.buy(order, teapots)).as("the repeated order").isEqualTo(1900);
        assertThatThrownBy(() -> checkout.buy(checkout.newOrder(), teapots)).isInstanceOf(TxnAbortedException.class);
        kit.awaitIdle(Duration.ofMinutes(1));

        assertThat(numbers("SELECT sold FROM products WHERE sku = 'teapot'")).containsExactly(2L);
    }

    @Test
    void aPurchaseOnCredit_commitsOrRollsBackAsAWhole(@Autowired CreditCheckout checkout) throws InterruptedException {
        Stock.Line cups = new Stock.Line("saucer", 2);
        long order = checkout.buy("customer-1", cups);
        assertThatThrownBy(() -> checkout.buy("customer-1", cups)).hasMessage("too little credit");

        assertThat(numbers("SELECT id FROM sales")).containsExactly(order);
        assertThat(numbers("SELECT credit FROM customers")).containsExactly(300L);
        assertThat(numbers("SELECT sold FROM products WHERE sku = 'saucer'")).containsExactly(2L);
        assertThat(numbers("SELECT available FROM products WHERE sku = 'saucer'"))
                .containsExactly(8L);
    }

    @Test
    void aRaisedPrice_isRecordedByTheJob(@Autowired Prices prices) {
        prices.raise("tea", 50);
        prices.recordHistory();

        assertThat(numbers("SELECT price FROM price_history WHERE sku = 'tea'")).containsExactly(450L);
    }

    @Test
    void aLatePayment_isRefundedOnce(@Autowired PaymentService payments) throws Exception {
        List<String> refunds = new CopyOnWriteArrayList<>();
        kit.outbox().deliverTo("refunds", message -> refunds.add(message.read(Codec.text())));
        Saga<String> saga =
                Saga.named("payment", 1, Codec.text()).pivot(SagaStep.signal(PaymentService.PAID, Duration.ofHours(1)));
        assertThatThrownBy(() -> payments.onWebhook("order-30", "pay-1")).hasMessage("Not now: NO_SUCH_SAGA");
        kit.sagas().register(saga).start(saga, "order-30", "").endWait("paid");

        for (int delivery = 0; delivery < 2; delivery++) {
            payments.onWebhook("order-30", "pay-1");
            kit.awaitIdle(Duration.ofMinutes(1));
        }

        assertThat(refunds).containsExactly("pay-1");
    }

    private List<Long> numbers(String query) {
        return jdbc.queryForList(query, Long.class);
    }

    private static List<String> beansInPages(String pageName) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(DOCS)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches(pageName + "\\.md")) {
                    BEAN.matcher(Files.readString(file))
                            .results()
                            .forEach(bean -> names.add(StringUtils.uncapitalize(bean.group(1))));
                }
            }
        }
        return names;
    }
}
