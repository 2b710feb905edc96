package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TestSize;
import io.coordkit.txn.spi.Operation;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A request that is not well-formed gets the status 400, and reaches no participant. */
class MalformedRequestTest {
    private final Scripted service = new Scripted();
    private final TxnHandler handler = service.handler(HttpAccess.open());

    private HttpAnswer answer(Map<String, String> headers, byte[] body) throws Exception {
        return Calls.get(handler.handle("POST", headers::get, new ByteArrayInputStream(body), "test"));
    }

    @Test
    void eachMissingOrMalformedHeader_isNamed() throws Exception {
        for (HttpMessage request : List.of(RequestWriter.of(Calls.TRY, false), RequestWriter.of(Calls.INQUIRY))) {
            for (String name : request.headers().keySet()) {
                if (name.startsWith("coordkit-") && !request.header(name).equals("inquire")) {
                    Map<String, String> headers = new HashMap<>(request.headers());
                    headers.put(name, "1 2");
                    assertRefused(answer(headers, request.body()), name + " is malformed");
                    headers.remove(name);
                    boolean isOptional = request.header(HttpProtocol.OPERATION).equals(HttpProtocol.INQUIRE)
                            && List.of(HttpProtocol.PARTICIPANT, HttpProtocol.PAYLOAD_HASH)
                                    .contains(name);
                    if (isOptional) {
                        assertThat(answer(headers, request.body()).status()).isEqualTo(200);
                        service.received.clear();
                    } else {
                        assertRefused(answer(headers, request.body()), name + " is missing");
                    }
                }
            }
        }
    }

    @Test
    void aBodyThatAFilterHasConsumed_isNotTakenForAnEmptyPayload() throws Exception {
        assertRefused(answer(RequestWriter.of(Calls.TRY, false).headers(), new byte[0]), "the body has 0 bytes");
    }

    private void assertRefused(HttpAnswer answer, String explanation) {
        assertThat(answer.status()).isEqualTo(400);
        assertThat(new String(answer.body(), UTF_8)).contains(explanation);
        assertThat(service.received).isEmpty();
    }

    @Test
    void randomHeaders_areServedOrRefused_butNeverThrow() throws Exception {
        Random random = new Random(TestSize.seed(getClass()));
        List<String> pieces =
                List.of("", "0", "-", "9999999999", "%", "%e6", "%zz", " ", "\n", "\u0131", "try", "inquire");
        HttpMessage request = RequestWriter.of(Calls.call(Operation.CANCEL, "why"), true);
        List<String> names = request.headers().keySet().stream().sorted().toList();
        for (int i = 0; i < TestSize.of(500, 50_000); i++) {
            Map<String, String> headers = new HashMap<>(request.headers());
            headers.put(
                    names.get(random.nextInt(names.size())),
                    random.ints(random.nextInt(4), 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining()));
            int status = answer(headers, request.body()).status();
            assertThat(status).as("%s", headers).isIn(200, 400, 404, 409);
            assertThat(service.received.poll() != null).as("%s", headers).isEqualTo(status == 200);
        }
    }
}
