package io.coordkit.runner;

import jakarta.transaction.TransactionManager;

/** Narayana reads its settings once in each JVM, so all tests get its manager here. */
public final class Narayana {
    private Narayana() {}

    public static TransactionManager manager() {
        System.setProperty("ObjectStoreEnvironmentBean.objectStoreDir", "target/narayana");
        System.setProperty("CoordinatorEnvironmentBean.transactionStatusManagerEnable", "false");
        System.setProperty(
                "CoreEnvironmentBean.processImplementationClassName",
                "com.arjuna.ats.internal.arjuna.utils.UuidProcessId");
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }
}
