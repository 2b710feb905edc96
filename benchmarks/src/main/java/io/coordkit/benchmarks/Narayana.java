package io.coordkit.benchmarks;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.slot.DiskSlots;
import com.arjuna.ats.internal.arjuna.objectstore.slot.SlotStoreAdaptor;
import com.arjuna.ats.internal.arjuna.objectstore.slot.SlotStoreEnvironmentBean;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts Narayana with the log in files that is fastest for many threads, {@code DiskSlots}, and forced writes. */
final class Narayana {
    private static final int SLOTS = 1_000;
    /** The default is too small for a transaction with 20 branches. */
    private static final int BYTES_PER_SLOT = 16_384;

    private Narayana() {}

    /** Returns the transaction manager. Narayana has only one in a process, so its log stays until the process ends. */
    static TransactionManager start() throws CoreEnvironmentBeanException, IOException {
        Path directory = Files.createTempDirectory("coordkit-narayana");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
        BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class).setNodeIdentifier("1");
        SlotStoreEnvironmentBean slots = BeanPopulator.getDefaultInstance(SlotStoreEnvironmentBean.class);
        slots.setBackingSlotsClassName(DiskSlots.class.getName());
        slots.setStoreDir(directory.toString());
        slots.setNumberOfSlots(SLOTS);
        slots.setBytesPerSlot(BYTES_PER_SLOT);
        slots.setSyncWrites(true);
        for (String store : new String[] {"default", "communicationStore", "stateStore"}) {
            ObjectStoreEnvironmentBean bean = store.equals("default")
                    ? BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class)
                    : BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store);
            bean.setObjectStoreType(SlotStoreAdaptor.class.getName());
            bean.setObjectStoreDir(directory.toString());
        }
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    private static void delete(Path directory) {
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
