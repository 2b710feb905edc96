package io.coordkit.internal.assembly;

import io.coordkit.saga.Sagas;

/** Opens the object that runs sagas. Found through {@link java.util.ServiceLoader}. */
public interface SagaProvider extends PartProvider<Sagas> {}
