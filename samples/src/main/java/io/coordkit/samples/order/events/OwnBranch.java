package io.coordkit.samples.order.events;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.proto.BranchState;
import io.coordkit.samples.service.Participants;
import io.coordkit.txn.spi.Operation;

/**
 * Passes the coordinator's events to the feed, and adds the state of the order service's own TCC participant. Coordkit
 * calls that participant directly, so no {@link WatchedBranch} sees the calls. Thread-safe.
 */
record OwnBranch(OrderFeed feed) implements CoordObserver {
    private static final String NAME = Participants.ORDER.name();

    /** The transaction enlists this participant first. */
    private static final String BRANCH = "1";

    @Override
    public void on(CoordEvent event) {
        if (event instanceof CoordEvent.TxnFinished finished) { // first, because the feed then forgets the order
            BranchState state = finished.committed() ? BranchState.CONFIRMED : BranchState.BRANCH_CANCELLED;
            feed.change(finished.gid(), false, order -> order.answered(NAME, state));
        }
        feed.on(event);
        if (event instanceof CoordEvent.TxnBegan began) {
            feed.change(began.gid(), false, order -> order.called(NAME, BranchState.TRYING));
        } else if (event instanceof CoordEvent.TxnDecided decided) {
            BranchState state = decided.committed() ? BranchState.CONFIRMING : BranchState.CANCELLING;
            feed.change(decided.gid(), false, order -> order.called(NAME, state));
        } else if (event instanceof CoordEvent.TxnBranchCalled call
                && call.branch().equals(BRANCH)) {
            feed.change(call.gid(), false, order -> ended(call, order));
        }
    }

    private static void ended(CoordEvent.TxnBranchCalled call, OrderProgress order) {
        if (call.result().equals("done")) {
            order.answered(NAME, OrderFeed.after(Operation.valueOf(call.operation())));
        } else {
            order.failed(NAME);
        }
    }
}
