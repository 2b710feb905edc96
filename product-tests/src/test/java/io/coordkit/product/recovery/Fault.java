package io.coordkit.product.recovery;

import io.coordkit.product.recovery.ShopProcess.Command;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.TcpProxy;
import org.jdbi.v3.core.Handle;

/** What can happen to a {@link Deployment} for a while. */
enum Fault {
    LOCKED_ROW,
    PAUSED_STORE,
    RESTARTED_STORE,
    /** Afterwards, the open connections stay silent for good, and only new ones work. */
    SILENT_NETWORK,
    FULL_POOL,
    BURST,
    PAUSED_PROCESS,
    FAILING_PARTICIPANT;

    /** Returns the task that ends the fault. */
    Runnable begin(Deployment shop) {
        return switch (this) {
            case LOCKED_ROW -> {
                Handle office = shop.ledger.database().open().begin();
                office.execute("LOCK stock IN EXCLUSIVE MODE"); // overlapping readers would never give up its one row
                yield () -> office.commit().close();
            }
            case PAUSED_STORE -> {
                shop.database.pause();
                yield shop.database::resume;
            }
            case RESTARTED_STORE -> {
                shop.database.kill9();
                yield shop.database::restart;
            }
            case SILENT_NETWORK -> {
                shop.network.forEach(TcpProxy::cut);
                yield () -> {
                    shop.network.forEach(TcpProxy::forgetConnections);
                    shop.network.forEach(TcpProxy::mend);
                };
            }
            case PAUSED_PROCESS -> {
                ChildJvm process = shop.instances.get(0).process;
                process.pause();
                yield process::resume;
            }
            case FULL_POOL -> tell(shop, Command.FILL_POOL);
            case BURST -> tell(shop, Command.BURST);
            case FAILING_PARTICIPANT -> tell(shop, Command.FAIL);
        };
    }

    private static Runnable tell(Deployment shop, Command command) {
        shop.tell(command);
        return () -> shop.tell(Command.MEND);
    }
}
