package io.coordkit.txn.saga;

import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.core.RetrySchedule;
import java.time.Duration;
import java.util.Map;

/** The settings of the sagas of one process. {@link SqlSagas.Builder} describes and checks them. */
record SagaOptions(
        Map<String, SagaEndpoint> participants,
        Duration lease,
        Duration pollInterval,
        Duration callTimeout,
        Duration retention,
        RetrySchedule retry,
        int maxAttempts,
        ConnectionBudget budget,
        ShareLimit localSteps,
        ShareLimit remoteSteps,
        ShareLimit outsideSteps,
        ApplicationFramework framework) {}
