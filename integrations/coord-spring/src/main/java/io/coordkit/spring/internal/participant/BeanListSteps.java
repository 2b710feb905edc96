package io.coordkit.spring.internal.participant;

import io.coordkit.spring.OnConfirmList;
import io.coordkit.spring.internal.transaction.ManagedTransactions;
import io.coordkit.txn.tcc.ConfirmList;
import io.coordkit.txn.tcc.TccListSteps;
import java.sql.SQLException;
import java.util.List;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** The steps of a bean that also has a method with {@link OnConfirmList}. Thread-safe if the bean is. */
final class BeanListSteps extends BeanSteps implements TccListSteps<Object, Object> {
    private final StepMethod onConfirmList;
    private final boolean takesRequests;

    /** @throws io.coordkit.ConfigurationException if the methods of the bean do not fit together */
    BeanListSteps(Object bean, ManagedTransactions transactions) {
        super(bean, transactions);
        onConfirmList = new StepMethod(bean, OnConfirmList.class);
        List<ResolvableType> wanted = onConfirmList.values();
        if (onConfirmList.parameterCount() != 1 || wanted.size() != 1 || !fits(wanted.get(0))) {
            throw onConfirmList.mistake("must have exactly one parameter: a List of the requests, or a ConfirmList of"
                    + " the request and the result. The try takes " + request() + ", and returns " + result());
        }
        requireVoid(onConfirmList);
        RoutedSteps.requireDatabaseOf(transactions.source(), onConfirmList);
        takesRequests = wanted.get(0).toClass() == List.class;
    }

    private boolean fits(ResolvableType wanted) {
        boolean fitsResult = wanted.toClass() == ConfirmList.class
                && (DefaultCodecs.isNone(result()) || accepts(wanted.getGeneric(1), result()));
        return (wanted.toClass() == List.class || fitsResult) && accepts(wanted.getGeneric(0), request());
    }

    /** A list contains a primitive value in its wrapper. */
    private static boolean accepts(ResolvableType wanted, ResolvableType offered) {
        return offered.toClass().isPrimitive()
                ? ClassUtils.isAssignable(wanted.toClass(), offered.toClass())
                : wanted.isAssignableFrom(offered);
    }

    @Override
    public void onConfirmList(ConfirmList<Object, Object> list) throws SQLException {
        onConfirmList.invokeWith(takesRequests ? list.requests() : list);
    }
}
