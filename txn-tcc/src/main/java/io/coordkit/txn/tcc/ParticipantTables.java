package io.coordkit.txn.tcc;

/** The tables that a participant has found at its start. */
record ParticipantTables(TccGuardColumns layout, ClosedProcesses closes) {}
