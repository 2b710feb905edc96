package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.RowUpdate;
import java.util.function.Supplier;

/** See {@link LocalTransaction#writeLast}. */
record LastWrite(RowUpdate update, Supplier<RuntimeException> ifNoRow) {}
