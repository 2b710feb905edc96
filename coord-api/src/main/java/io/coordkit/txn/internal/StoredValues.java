package io.coordkit.txn.internal;

import io.coordkit.txn.Payload;
import java.util.List;
import java.util.Optional;

/**
 * An admin that can read the application's own data of an item, for an operator who finishes its work manually. The
 * data may be personal, so it belongs in no list and no log. Thread-safe.
 */
public interface StoredValues {
    /** Returns the values of a saga, branch or message, in the order of their making; empty if it is not stored. */
    List<Value> values(String id);

    /**
     * Says what the result of the item's current call must look like, such as {@code JSON with the properties id
     * (text), cents (number)}. Empty if this process lacks the codec.
     */
    default Optional<Expected> expectedResult(String id) {
        return Optional.empty();
    }

    /** One value, with a name such as {@code input}, {@code request}, {@code result} or {@code result of pay}. */
    record Value(String name, Payload bytes) {}

    /** The description of a result. It is empty if the call has no result. */
    record Expected(String format) {}
}
