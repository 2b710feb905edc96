package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenInquiriesTest {
    private static final int INQUIRIES = RemoteLog.MAX_OPEN + 10;

    @Test
    void whileALogHangs_furtherInquiriesWait_andAreSentLater() throws Exception {
        AtomicInteger arrived = new AtomicInteger();
        CountDownLatch tooMany = new CountDownLatch(RemoteLog.MAX_OPEN + 1);
        CountDownLatch recovered = new CountDownLatch(1);
        try (RawServer server = new RawServer((request, connection) -> {
                    arrived.incrementAndGet();
                    tooMany.countDown();
                    recovered.await();
                    RawHttp.write(connection, RawHttp.message("HTTP/1.1 500 Failed", ""));
                });
                InquiryEndpoint log = Calls.inquiries(server.url())) {
            var answers = Stream.generate(() -> log.ask(Calls.INQUIRY))
                    .limit(INQUIRIES)
                    .toList();
            Patiently.await("the first inquiries", Calls.MAX_WAIT, () -> arrived.get() >= RemoteLog.MAX_OPEN);
            assertThat(tooMany.await(1, TimeUnit.SECONDS))
                    .as("more inquiries than the limit")
                    .isFalse();

            recovered.countDown();
            assertThat(answers)
                    .allSatisfy(answer -> assertThat(Calls.failure(answer)).hasMessageContaining("500"));
            assertThat(arrived).hasValueGreaterThanOrEqualTo(INQUIRIES);
        }
    }
}
