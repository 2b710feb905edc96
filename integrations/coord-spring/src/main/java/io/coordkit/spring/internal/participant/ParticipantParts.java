package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.ParticipantProvider;
import io.coordkit.spring.OnConfirmList;
import io.coordkit.spring.Participant;
import io.coordkit.spring.internal.transaction.ManagedTransactions;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/** Finds the beans that make up one {@link Participant}. Needs {@code spring-jdbc}. */
record ParticipantParts(ConfigurableListableBeanFactory beans, ServedParticipants.Declared declared) {

    /** Finds the beans on this thread. The result opens the participant, on any thread. */
    Supplier<GuardedParticipant> opener(PartOpener parts, Map<String, InquiryEndpoint> logs) {
        Participant annotation = declared.annotation();
        ManagedTransactions transactions = ManagedTransactions.checked(
                name(),
                bean(
                        "transactionManager",
                        annotation == null ? "" : annotation.transactionManager(),
                        PlatformTransactionManager.class),
                annotation == null || annotation.dataSource().isEmpty()
                        ? null
                        : bean("dataSource", annotation.dataSource(), DataSource.class),
                beans);
        Object bean = beans.getBean(used(declared.bean()));
        ParticipantSteps<Object, Object> steps;
        ParticipantType<Object, Object> type;
        if (annotation == null) {
            ResolvableType generic = ServedParticipants.declaredType(beans, declared.bean());
            steps = checked(bean, generic);
            type = type(generic.getGeneric(0), generic.getGeneric(1));
        } else {
            BeanSteps methods = StepMethod.annotated(bean, OnConfirmList.class).isEmpty()
                    ? new BeanSteps(bean, transactions)
                    : new BeanListSteps(bean, transactions);
            steps = methods;
            type = type(methods.request(), methods.result());
        }
        return () -> (GuardedParticipant) parts.openParticipant(transactions.source(), type, steps, logs);
    }

    @SuppressWarnings("unchecked") // the codecs follow the declaration of the bean
    private ParticipantSteps<Object, Object> checked(Object bean, ResolvableType generic) {
        ParticipantSteps<Object, Object> steps = (ParticipantSteps<Object, Object>) bean;
        if (!ParticipantProvider.isForTcc(steps)) {
            throw new ConfigurationException("Bean '" + declared.bean()
                    + "' has no try, confirm and cancel. For sagas, define a bean of the type GuardedSagaParticipant");
        }
        if (Stream.of(generic.getGenerics()).anyMatch(each -> each.toClass() == Object.class)) {
            throw new ConfigurationException(
                    "Bean '" + declared.bean()
                            + "' does not declare its request and result. Give its method a type such as ParticipantSteps<Charge, String>");
        }
        return steps;
    }

    private String name() {
        return declared.name();
    }

    /** Makes Spring close the participant before this bean. */
    private String used(String bean) {
        beans.registerDependentBean(bean, ParticipantOpener.NAME);
        return bean;
    }

    private <T> T bean(String attribute, String chosen, Class<T> type) {
        try {
            return beans.getBean(
                    used(chosen.isEmpty() ? beans.resolveNamedBean(type).getBeanName() : chosen), type);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            String remedy = declared.annotation() == null
                    ? "Define one, or mark one as @Primary"
                    : "Set " + attribute + " of @Participant to the name of such a bean";
            throw new ConfigurationException(
                    "Participant '" + name() + "' needs a " + type.getSimpleName() + ". " + e.getMessage() + ". "
                            + remedy,
                    e);
        }
    }

    @SuppressWarnings("unchecked") // checked as far as the declaration of the bean tells
    private ParticipantType<Object, Object> type(ResolvableType request, ResolvableType result) {
        List<String> named = Stream.of(beans.getBeanNamesForType(ParticipantType.class))
                .filter(bean ->
                        beans.getBean(bean, ParticipantType.class).name().equals(name()))
                .toList();
        if (named.isEmpty()) {
            return DefaultCodecs.type(name(), request, result);
        }
        if (named.size() > 1) {
            throw new ConfigurationException(
                    "The beans " + named + " are all the ParticipantType of '" + name() + "'. Keep only one");
        }
        String bean = named.get(0);
        ParticipantType<Object, Object> type = beans.getBean(bean, ParticipantType.class);
        ResolvableType generic = ServedParticipants.declaredType(beans, bean);
        if (type.result().isEmpty() != DefaultCodecs.isNone(result)
                || differs(generic.getGeneric(0), request)
                || (type.result().isPresent() && differs(generic.getGeneric(1), result))) {
            throw new ConfigurationException("The ParticipantType of bean '" + bean + "' does not fit participant '"
                    + name() + "', whose try takes " + request + " and returns " + result
                    + ". Give both the same request and result");
        }
        return type;
    }

    private static boolean differs(ResolvableType ofBean, ResolvableType ofStep) {
        return ofBean.toClass() != Object.class && !ClassUtils.isAssignable(ofStep.toClass(), ofBean.toClass());
    }
}
