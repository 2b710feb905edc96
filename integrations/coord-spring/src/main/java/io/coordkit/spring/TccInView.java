package io.coordkit.spring;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Lets a request return its idle connection whenever it waits for a TCC transaction; see {@link OpenInView}. */
record TccInView(Tcc tcc) implements Tcc {

    @Override
    public TccCall begin(String gid) {
        return new Call(tcc.begin(gid));
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        OpenInView.beforeWait();
        return tcc.runOnce(gid, wait, work);
    }

    private record Call(TccCall call) implements TccCall {
        @Override
        public TccCall timeout(Duration timeout) {
            return new Call(call.timeout(timeout));
        }

        @Override
        public TccCall awaitPhase2(Duration maxWait) {
            return new Call(call.awaitPhase2(maxWait));
        }

        @Override
        public TccCall independent() {
            return new Call(call.independent());
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body) throws InterruptedException {
            return call.run(OpenInView.around(body));
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) throws InterruptedException {
            return call.run(OpenInView.around(body), work);
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) throws InterruptedException {
            return call.runOrLoad(OpenInView.around(body), stored);
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored)
                throws InterruptedException {
            return call.runOrLoad(OpenInView.around(body), work, stored);
        }
    }

    @Override
    public Optional<TxnStatus> outcome(String gid) {
        return tcc.outcome(gid);
    }

    @Override
    public Optional<AbortCause> abortCause(String gid) {
        return tcc.abortCause(gid);
    }

    @Override
    public TxnStatus resolve(String gid) {
        return tcc.resolve(gid);
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        return tcc.unfinished(limit);
    }

    @Override
    public InquiryEndpoint inquiries() {
        return tcc.inquiries();
    }

    @Override
    public TxnAdmin admin() {
        return tcc.admin();
    }

    @Override
    public void close() {
        tcc.close();
    }
}
