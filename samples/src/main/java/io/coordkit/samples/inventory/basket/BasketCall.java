package io.coordkit.samples.inventory.basket;

import io.coordkit.samples.calls.CallFailure;
import io.coordkit.samples.data.Keys;
import io.coordkit.samples.data.OrderFile;
import io.coordkit.samples.proto.BasketReply;
import io.coordkit.samples.proto.BasketRequest;
import io.coordkit.samples.proto.Line;
import io.coordkit.samples.service.AnswerException;
import io.coordkit.samples.service.Shown;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.jdbi.v3.core.JdbiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The basket of one customer. However the call ends, the units are given back, unless they are kept for an order.
 * Thread-safe: gRPC delivers the requests one after the other, but the service may end the call in between.
 *
 * <p>The exceptions become the status of the call, see {@link io.coordkit.samples.calls.FailureInterceptor}.
 */
final class BasketCall implements StreamObserver<BasketRequest> {
    private static final Logger log = LoggerFactory.getLogger(BasketCall.class);
    private static final long MAX_UNITS = 1_000_000;

    private final String id = UUID.randomUUID().toString();
    private final Baskets baskets;
    private final OpenBaskets open;
    private final ServerCallStreamObserver<BasketReply> answer;
    private final ReentrantLock lock = new ReentrantLock();
    private boolean ended;
    private boolean awaitsRequest;

    BasketCall(Baskets baskets, OpenBaskets open, ServerCallStreamObserver<BasketReply> answer) {
        this.baskets = baskets;
        this.open = open;
        this.answer = answer;
        answer.setOnCancelHandler(this::leave); // the customer has gone away
        answer.setOnCloseHandler(this::leave); // also after a request that failed
        answer.disableAutoRequest();
        answer.setOnReadyHandler(this::awaitRequest);
    }

    /** Accepts one more request if the customer reads the replies. Otherwise unread replies could fill the memory. */
    private void awaitRequest() {
        whileOpen(() -> {
            if (!awaitsRequest && answer.isReady()) {
                awaitsRequest = true;
                answer.request(1);
            }
        });
    }

    String id() {
        return id;
    }

    @Override
    public void onNext(BasketRequest request) {
        whileOpen(() -> {
            awaitsRequest = false;
            switch (request.getChangeCase()) {
                case SET -> set(request.getSet());
                case ORDER_NO -> order(request.getOrderNo());
                case CHANGE_NOT_SET -> throw invalid("the request has neither 'set' nor 'order_no'");
            }
        });
        awaitRequest();
    }

    private void set(Line line) {
        boolean valid = line.getQuantity() >= 0 && line.getQuantity() <= MAX_UNITS;
        reply(
                valid
                        ? baskets.set(id, line.getSku(), line.getQuantity()).orElse("")
                        : "quantity must be from 0 to " + MAX_UNITS + ", was " + line.getQuantity());
    }

    private void order(String orderNo) {
        if (!Keys.isKey(orderNo, OrderFile.MAX_ORDER_NO)) {
            throw invalid("order_no must have 1 to 50 printable ASCII characters and no spaces, was "
                    + Shown.quoted(orderNo));
        }
        open.remove(this); // first, because an open basket would be extended
        baskets.keepFor(id, orderNo);
        ended = true;
        reply("");
        answer.onCompleted();
    }

    private void reply(String refusal) {
        answer.onNext(BasketReply.newBuilder()
                .addAllLines(baskets.lines(id))
                .setRefusal(refusal)
                .build());
    }

    /** The customer has closed the basket. */
    @Override
    public void onCompleted() {
        whileOpen(() -> {
            leave();
            answer.onCompleted();
        });
    }

    @Override
    public void onError(Throwable cancelled) {
        leave();
    }

    void serviceEnds() {
        whileOpen(() -> {
            leave();
            answer.onError(CallFailure.NO_ANSWER
                    .status("Basket: the service is shutting down; call again")
                    .asRuntimeException());
        });
    }

    private void leave() {
        whileOpen(() -> {
            ended = true;
            open.remove(this);
            try {
                baskets.giveBack(id);
            } catch (JdbiException e) {
                log.warn("The units of basket {} could not be given back. This is repeated in a minute", id, e);
            }
        });
    }

    private void whileOpen(Runnable work) {
        lock.lock();
        try {
            if (!ended) {
                work.run();
            }
        } finally {
            lock.unlock();
        }
    }

    private static AnswerException invalid(String why) {
        return new AnswerException(Status.Code.INVALID_ARGUMENT, why);
    }
}
