-- liquibase formatted sql
-- changeset coordkit:003

-- run_value: the run that has committed, and the type and value that its body returned, for retries of the gid.
-- NULL for an abort, or if it is unknown.

SET @coordkit_wait = @@lock_wait_timeout, @coordkit_row_wait = @@innodb_lock_wait_timeout;
SET lock_wait_timeout = 5, innodb_lock_wait_timeout = 5;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_txn_log ADD COLUMN run_value VARCHAR(1400) CHARACTER SET ascii COLLATE ascii_bin NULL')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_txn_log' AND column_name = 'run_value');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
SET lock_wait_timeout = @coordkit_wait, innodb_lock_wait_timeout = @coordkit_row_wait;
