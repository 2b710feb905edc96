package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** One process of {@link ScalingTable}. It works from the name of a {@link SharedLoad} until {@link #STOP}. */
final class ScalingProcess {
    static final String STOP = "stop";

    private static final int CONNECTIONS = 20;
    private static final int CALLERS = 16;

    private final List<Future<?>> callers = new ArrayList<>();
    private volatile @Nullable Coordkit kit;

    private ScalingProcess() {}

    /** Takes the database's URL. */
    public static void main(String[] args) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(args[0]);
            pool.setMaximumPoolSize(CONNECTIONS);
            ScalingProcess process = new ScalingProcess();
            Child.serve(request -> {
                if (request.equals(STOP)) {
                    process.stop();
                } else {
                    process.start(SharedLoad.valueOf(request), pool);
                }
                return "done";
            });
        }
    }

    private void start(SharedLoad load, DataSource pool) {
        kit = SharedLoad.open(pool);
        while (load == SharedLoad.OWN_SAGAS && callers.size() < CALLERS) {
            FutureTask<?> caller = new FutureTask<>(() -> {
                for (Coordkit open = kit; open != null; open = kit) {
                    open.sagas()
                            .start(SharedLoad.SAGA, UUID.randomUUID().toString(), "")
                            .await(Duration.ofMinutes(1));
                }
                return true;
            });
            callers.add(caller);
            new Thread(caller).start();
        }
    }

    private void stop() throws Exception {
        Coordkit closing = kit;
        kit = null;
        try (closing) {
            for (Future<?> caller : callers) {
                caller.get();
            }
            callers.clear();
        }
    }
}
