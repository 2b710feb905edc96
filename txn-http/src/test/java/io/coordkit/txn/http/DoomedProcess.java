package io.coordkit.txn.http;

import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A coordinator or a participant that {@link KillTest} kills. It also ends if the test's process ends. */
final class DoomedProcess {
    private DoomedProcess() {}

    /** Takes {@code coordinator}, its log, the participants' URL and gids; or {@code participant}, its database and the log's URL. */
    public static void main(String[] arguments) throws IOException {
        URI other = URI.create(arguments[2]);
        if (arguments[0].equals("coordinator")) {
            Tcc tcc = Shop.coordinator(Path.of(arguments[1]), other, Map.of()).tcc();
            ExecutorService threads = Executors.newCachedThreadPool();
            for (String gid : Arrays.copyOfRange(arguments, 3, arguments.length)) {
                var _ = threads.submit(() -> Shop.order(tcc, gid, KillTest.TIMEOUT));
            }
        } else {
            Shop shop = new Shop(new Effects(arguments[1]), Calls.inquiries(other), DoomedProcess::waitInStep);
            System.out.println("port " + Calls.serve(shop.handler()).port() + ".");
        }
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }

    private static void waitInStep(BranchCall call) {
        if (KillPoint.isAt(call.gid(), call.operation().name(), call.branch(), KillPoint.Moment.INSIDE_STEP)) {
            System.out.println(call.gid() + " " + call.branch());
            new CompletableFuture<Void>().join();
        }
    }
}
