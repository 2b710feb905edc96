package io.coordkit.spring.internal.participant;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.spring.internal.transaction.ManagedTransactions;
import io.coordkit.spring.internal.transaction.SpringFramework;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/** The steps of a bean with {@link Participant}, which run in transactions of Spring. Thread-safe if the bean is. */
class BeanSteps implements TccSteps<Object, Object>, ApplicationFramework.Source {
    private final StepMethod onTry;
    private final StepMethod onConfirm;
    private final StepMethod onCancel;
    private final ManagedTransactions transactions;

    /** @throws io.coordkit.ConfigurationException if the methods of the bean do not fit together */
    BeanSteps(Object bean, ManagedTransactions transactions) {
        this.transactions = transactions;
        onTry = new StepMethod(bean, OnTry.class);
        onConfirm = new StepMethod(bean, OnConfirm.class);
        onCancel = new StepMethod(bean, OnCancel.class);
        if (onTry.values().size() != 1) {
            throw onTry.mistake("has the parameters " + onTry.values()
                    + ". Give it exactly one for the request, and optionally a BranchCall");
        }
        requireFit(onConfirm);
        requireFit(onCancel);
        List.of(onTry, onConfirm, onCancel).forEach(step -> RoutedSteps.requireDatabaseOf(transactions.source(), step));
    }

    private void requireFit(StepMethod end) {
        List<ResolvableType> offered =
                DefaultCodecs.isNone(result()) ? List.of(request()) : List.of(request(), result());
        List<ResolvableType> wanted = end.values();
        for (int i = 0; i < wanted.size(); i++) {
            if (i >= offered.size() || !wanted.get(i).isAssignableFrom(offered.get(i))) {
                throw end.mistake("has the parameters " + wanted + ", but the try offers " + offered
                        + ". Write the request first, and then the result if you need it");
            }
        }
        requireVoid(end);
    }

    static void requireVoid(StepMethod end) {
        if (!DefaultCodecs.isNone(end.returned())) {
            throw end.mistake("returns a value, which nobody would get. Make it void. If it fails, let it throw");
        }
    }

    final ResolvableType request() {
        return onTry.values().get(0);
    }

    final ResolvableType result() {
        return onTry.returned();
    }

    @Override
    public @Nullable Object onTry(StepContext step, Object request) throws SQLException {
        return onTry.invoke(step, request);
    }

    @Override
    public void onConfirm(StepContext step, Object request, @Nullable Object result) throws SQLException {
        onConfirm.invoke(step, request, result);
    }

    @Override
    public void onCancel(StepContext step, Object request, @Nullable Object result) throws SQLException {
        onCancel.invoke(step, request, result);
    }

    @Override
    public ApplicationFramework framework() {
        return new SpringFramework() {
            @Override
            protected Optional<ManagedTransactions> managerOf(DataSource source) {
                return Optional.of(transactions);
            }

            @Override
            protected boolean isOfStarter() {
                return true;
            }
        };
    }
}
