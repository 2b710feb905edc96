-- liquibase formatted sql
-- changeset coordkit:002
SET LOCAL lock_timeout = '5s';

-- Adds the columns that the log of the first release lacks. Script 001 describes them.
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS kind VARCHAR(16);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS abort_code VARCHAR(24);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS abort_participant VARCHAR(64);
ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS traceparent VARCHAR(55);
