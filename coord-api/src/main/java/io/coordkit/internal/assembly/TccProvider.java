package io.coordkit.internal.assembly;

import io.coordkit.txn.Tcc;

/** Opens a TCC coordinator. Found through {@link java.util.ServiceLoader}. */
public interface TccProvider extends PartProvider<Tcc> {}
