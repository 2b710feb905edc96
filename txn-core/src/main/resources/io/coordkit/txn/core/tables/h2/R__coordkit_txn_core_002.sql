-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that the log of the first release lacks. Script 001 describes them.
-- H2 copies a table that lacks a column. First stop all processes, and back up the database.
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS kind VARCHAR(16);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS abort_code VARCHAR(24);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS abort_participant VARCHAR(64);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS traceparent VARCHAR(55);
