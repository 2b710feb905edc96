package io.coordkit.id.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.etcd.jetcd.Client;
import java.time.InstantSource;

/** Opens the stores for IDs as their settings say, and tells a rejected login from a missing answer. */
final class EtcdIdOpener {
    private static final String WORKER = "worker-";

    private EtcdIdOpener() {}

    static WorkerLeaseSource workers(String uri, Settings settings) {
        EtcdAddress address = EtcdAddress.parse(uri);
        try {
            return EtcdConnection.open(address, settings, WORKER, client -> workers(client, settings, client::close));
        } catch (BackendUnreachableException e) {
            checkLogin(address, e);
            throw new BackendUnreachableException(address.withoutPassword() + ": " + e.getMessage(), e);
        }
    }

    static WorkerLeaseSource workers(Client client, Settings settings, Runnable onClose) {
        KeyPrefix prefix = KeyPrefix.of(settings, WORKER);
        return WorkerLeases.on(EtcdWorkers.over(client, prefix, onClose, InstantSource.system(), System::nanoTime));
    }

    static RangeAllocator ranges(String uri, Settings settings) {
        EtcdAddress address = EtcdAddress.parse(uri);
        return EtcdConnection.open(address, settings, "", client -> {
            EtcdRanges ranges = ranges(client, settings, client::close);
            try {
                ranges.probe();
            } catch (BackendUnreachableException e) {
                checkLogin(address, e); // if etcd stays silent, the first request for IDs reports it
            }
            return ranges;
        });
    }

    static EtcdRanges ranges(Client client, Settings settings, Runnable onClose) {
        return EtcdRanges.over(client, KeyPrefix.of(settings, ""), SegmentSetting.STEP.get(settings), onClose);
    }

    private static void checkLogin(EtcdAddress address, BackendUnreachableException failure) {
        Throwable cause = failure.getCause();
        if (cause != null && EtcdFailures.isAccountRefused(cause)) {
            throw new ConfigurationException(address.withoutPassword() + ": " + failure.getMessage(), failure);
        }
    }
}
