package io.coordkit.txn.tcc;

import io.coordkit.txn.tcc.internal.table.TccGuardColumns;

/** The tables that a participant has found at its start. */
record ParticipantTables(TccGuardColumns layout, ClosedProcesses closes) {}
