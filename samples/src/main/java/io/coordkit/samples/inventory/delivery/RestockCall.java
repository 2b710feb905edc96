package io.coordkit.samples.inventory.delivery;

import io.coordkit.samples.data.Keys;
import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.proto.RestockReply;
import io.coordkit.samples.proto.RestockRequest;
import io.coordkit.samples.service.AnswerException;
import io.coordkit.samples.service.Shown;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One delivery. Collects its lines, and adds them to the stock when the caller has sent the last one. If the caller
 * cancels the call before, nothing is added. gRPC calls the methods one after the other.
 *
 * <p>The exceptions become the status of the call, see {@link io.coordkit.samples.calls.FailureInterceptor}.
 */
public final class RestockCall implements StreamObserver<RestockRequest> {
    private static final int MAX_LINES = 10_000;
    private static final long MAX_UNITS = 1_000_000;

    private final Deliveries deliveries;
    private final StreamObserver<RestockReply> answer;
    private final SortedMap<String, Long> units = new TreeMap<>();
    private String deliveryNo = "";
    private int lines;

    /** Begins a delivery. */
    public RestockCall(Deliveries deliveries, StreamObserver<RestockReply> answer) {
        this.deliveries = deliveries;
        this.answer = answer;
    }

    @Override
    public void onNext(RestockRequest request) {
        String number = request.getDeliveryNo();
        if (!number.isEmpty() && !deliveryNo.isEmpty() && !number.equals(deliveryNo)) {
            throw invalid("delivery_no must be the same in all messages, was " + Shown.quoted(deliveryNo) + " and "
                    + Shown.quoted(number));
        }
        deliveryNo = deliveryNo.isEmpty() ? number : deliveryNo;
        if (!request.hasLine()) {
            return;
        }
        Line line = request.getLine();
        if (line.getQuantity() < 1 || line.getQuantity() > MAX_UNITS) {
            throw invalid("quantity of " + Shown.quoted(line.getSku()) + " must be from 1 to " + MAX_UNITS + ", was "
                    + line.getQuantity());
        }
        if (!Keys.isKey(line.getSku(), ProductFile.MAX_SKU)) {
            throw invalid("unknown sku " + Shown.quoted(line.getSku()) + ", nothing was added");
        }
        if (++lines > MAX_LINES) {
            throw invalid("a delivery has at most " + MAX_LINES + " lines; send the others as another delivery");
        }
        units.merge(line.getSku(), line.getQuantity(), Long::sum);
    }

    @Override
    public void onCompleted() {
        if (!Keys.isKey(deliveryNo, 50)) {
            throw invalid("delivery_no must have 1 to 50 printable ASCII characters and no spaces, was "
                    + Shown.quoted(deliveryNo));
        }
        if (units.isEmpty()) {
            throw invalid("delivery " + deliveryNo + " has no lines");
        }
        answer.onNext(deliveries.add(deliveryNo, units));
        answer.onCompleted();
    }

    @Override
    public void onError(Throwable cancelled) {
        // The caller has cancelled the call, and nothing was added.
    }

    private static AnswerException invalid(String why) {
        return new AnswerException(Status.Code.INVALID_ARGUMENT, why);
    }
}
