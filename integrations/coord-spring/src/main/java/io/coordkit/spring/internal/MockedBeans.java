package io.coordkit.spring.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * A test may replace any of Coordkit's beans with a mock, whose methods return null. The application must still start.
 * So what the starter derives from such a bean becomes a placeholder, which fails only if it is used.
 */
public final class MockedBeans {
    private MockedBeans() {}

    /** Returns the endpoint at which participants ask this coordinator for outcomes. */
    public static InquiryEndpoint inquiries(TxnService coordinator) {
        return orPlaceholder(coordinator.inquiries(), InquiryEndpoint.class, "Tcc or TwoPhase");
    }

    /**
     * Returns what a bean has returned, or a placeholder for null.
     *
     * @param bean the type of that bean, for the message
     */
    public static <T> T orPlaceholder(@Nullable T derived, Class<T> type, String bean) {
        if (derived != null) {
            return derived;
        }
        String problem = "The " + bean + " bean has returned no " + type.getSimpleName() + ", probably because it is a"
                + " mock. Use the real bean. If your code injects the " + type.getSimpleName()
                + ", you can mock that too";
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "close" -> null;
                    case "toString" -> problem;
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> isSame(proxy, arguments[0]);
                    default -> throw new ConfigurationException(problem);
                }));
    }

    @SuppressWarnings("ReferenceEquality") // implements equals
    private static boolean isSame(Object proxy, @Nullable Object other) {
        return proxy == other;
    }
}
