package io.coordkit.participants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnConfirmList;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.ConfirmList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Each mistake stops the start, with a message that says what to do. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // Spring finds the steps by their annotations
class BeanMistakesTest {
    private final DataSource source = BeanStartTest.database();
    private final ApplicationContextRunner runner = BeanStartTest.withDatabase(source);

    abstract static class WithCancel {
        @OnCancel
        void giveBack() {}
    }

    abstract static class WithEnds extends WithCancel {
        @OnConfirm
        void sell() {}
    }

    abstract static class WithTry extends WithCancel {
        @OnTry
        Long reserve(String request) {
            return 1L;
        }
    }

    @Participant(name = "stock")
    static class NoTry extends WithEnds {}

    @Participant(name = "stock")
    static class TwoTries extends BeanStartTest.Echo<String> {
        @OnTry
        void another(String request) {}
    }

    @Participant(name = "stock")
    static class TwoRequests extends WithEnds {
        @OnTry
        void reserve(String sku, int pieces) {}
    }

    @Participant(name = "stock")
    static class PrivateTry extends WithEnds {
        @OnTry
        private void reserve(String request) {}
    }

    @Participant(name = "stock")
    static class FutureTry extends WithEnds {
        @OnTry
        CompletableFuture<String> reserve(String request) {
            return new CompletableFuture<>();
        }
    }

    @Participant(name = "stock")
    static class AsyncTry extends WithEnds {
        @OnTry
        @Async
        void reserve(String request) {}
    }

    @Participant(name = "stock")
    static class OwnTransaction extends WithEnds {
        @OnTry
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void reserve(String request) {}
    }

    @Participant(name = "stock")
    static class OwnIsolation extends WithEnds {
        @OnTry
        @Transactional(isolation = Isolation.SERIALIZABLE)
        void reserve(String request) {}
    }

    @Participant(name = "stock")
    static class ListOfOthers extends BeanStartTest.Echo<String> {
        @OnConfirmList
        void sellAll(List<Long> requests) {}
    }

    @Participant(name = "stock")
    static class ListWithOtherResult extends BeanStartTest.Echo<String> {
        @OnConfirmList
        void sellAll(ConfirmList<String, Long> list) {}
    }

    @Participant(name = "stock")
    static class ListWithCall extends BeanStartTest.Echo<String> {
        @OnConfirmList
        void sellAll(List<String> requests, BranchCall call) {}
    }

    @Participant(name = "stock")
    static class AsyncList extends BeanStartTest.Echo<String> {
        @OnConfirmList
        @Async
        void sellAll(List<String> requests) {}
    }

    @Participant(name = "stock")
    static class ClassAsRequest extends WithEnds {
        @OnTry
        void reserve(Class<?> request) {}
    }

    @Participant(name = "stock")
    static class ResultFirst extends WithTry {
        @OnConfirm
        void sell(Long result, String request) {}
    }

    @Participant(name = "stock")
    static class ConfirmThatVotes extends WithTry {
        @OnConfirm
        boolean sell(String request) {
            return false;
        }
    }

    @Participant(name = "eu/stock")
    static class BadName extends BeanStartTest.Echo<String> {}

    @Participant(name = "stock", transactionManager = "missing")
    static class NoManager extends BeanStartTest.Echo<String> {}

    @Participant(name = "stock", dataSource = "second")
    static class OtherDatabase extends BeanStartTest.Echo<String> {}

    @Participant(name = "card")
    static class AnnotatedOutside extends OutsideBeanTest.Payments {}

    static class UntypedSteps {
        @Bean
        ParticipantSteps<?, ?> card() {
            return new OutsideBeanExample().card(new OutsideBeanTest.Payments());
        }
    }

    static class SagaSteps {
        @Bean
        ParticipantSteps<String, String> card() {
            return GuardedSagaParticipant.steps((step, request) -> request, (step, request, result) -> {});
        }
    }

    static Stream<Arguments> beans() {
        return Stream.of(
                arguments(AnnotatedOutside.class, "return steps.withGuarantee"),
                arguments(UntypedSteps.class, "does not declare its request and result"),
                arguments(SagaSteps.class, "For sagas, define a bean"),
                arguments(NoTry.class, "has 0 methods with @OnTry"),
                arguments(TwoTries.class, "has 2 methods with @OnTry"),
                arguments(TwoRequests.class, "exactly one for the request"),
                arguments(PrivateTry.class, "PrivateTry.reserve is private"),
                arguments(FutureTry.class, "is asynchronous"),
                arguments(AsyncTry.class, "is asynchronous"),
                arguments(OwnTransaction.class, "Remove the propagation"),
                arguments(OwnIsolation.class, "set the isolation on the pool"),
                arguments(ClassAsRequest.class, "has no codec for java.lang.Class"),
                arguments(ResultFirst.class, "Write the request first"),
                arguments(ConfirmThatVotes.class, "Make it void"),
                arguments(ListOfOthers.class, "a List of the requests"),
                arguments(ListWithOtherResult.class, "and returns java.lang.String"),
                arguments(ListWithCall.class, "exactly one parameter"),
                arguments(AsyncList.class, "is asynchronous"),
                arguments(BadName.class, "has the name 'eu/stock'"),
                arguments(NoManager.class, "Set transactionManager of @Participant"),
                arguments(OtherDatabase.class, "does not share a connection"));
    }

    private static void assertStops(ApplicationContextRunner application, String message) {
        application.run(context -> assertThat(
                        Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause))
                .filteredOn(ConfigurationException.class::isInstance)
                .anySatisfy(failure -> assertThat(failure).hasMessageContaining(message)));
    }

    @ParameterizedTest
    @MethodSource("beans")
    void mistakeInTheClass(Class<?> bean, String message) {
        assertStops(
                runner.withBean("second", DataSource.class, BeanStartTest::database)
                        .withBean(bean),
                message);
    }

    @ParameterizedTest
    @CsvSource({
        "coordkit.participants.thread=4, coordkit.participants.thread",
        "coordkit.participants.threads=0, coordkit.participants.threads must be 1 or greater",
        "coordkit.participants.retention=1s, coordkit.participants.retention must be PT1M or longer",
        "coordkit.participants.logs.shop.secret=only-a-secret-and-no-url, logs.shop.url is missing",
        "coordkit.participants.logs.home.url=app:first, no Tcc or InquiryEndpoint",
        "coordkit.tcc.log=app:database coordkit.tcc.home=home, the name of this application's own log",
        "coordkit.tcc.log=app:database coordkit.tcc.participants.stock=app:log, the coordinator knows it already"
    })
    void mistakeInTheProperties(String properties, String message) {
        assertStops(runner.withBean(BeanStartTest.Plain.class).withPropertyValues(properties.split(" ", -1)), message);
    }

    @Test
    void twoBeansWithOneName() {
        assertStops(runner.withBean(BeanStartTest.Plain.class).withBean(NoTry.class), "are both the participant");
    }

    @Test
    void noLog() {
        assertStops(BeanStartTest.withoutLog().withBean(BeanStartTest.Plain.class), "no transaction log");
    }

    @Test
    void noJdbc() {
        assertStops(
                BeanStartTest.withoutDatabase()
                        .withClassLoader(new FilteredClassLoader("org.springframework.jdbc"))
                        .withBean(BeanStartTest.Plain.class),
                "need a database");
    }

    @Configuration(proxyBeanMethods = false)
    static class OtherTypes {
        @Bean
        ParticipantType<byte[], String> stock() {
            return ParticipantType.of("stock", Codec.bytes(), Codec.text());
        }
    }

    @Test
    void typeThatDoesNotFit() {
        assertStops(
                runner.withBean(BeanStartTest.Plain.class).withUserConfiguration(OtherTypes.class),
                "does not fit participant 'stock'");
    }
}
