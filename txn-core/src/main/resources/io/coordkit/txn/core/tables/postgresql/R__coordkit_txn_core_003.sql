-- liquibase formatted sql
-- changeset coordkit:003

-- run_value: the run that has committed, and the type and value that its body returned, for retries of the gid.
-- NULL for an abort, or if it is unknown.

SET LOCAL lock_timeout = '5s';

DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_attribute
  WHERE attrelid = to_regclass(''coordkit_txn_log'') AND attname = ''run_value'')
  THEN ALTER TABLE coordkit_txn_log ADD COLUMN IF NOT EXISTS run_value VARCHAR(1400); END IF; END';
