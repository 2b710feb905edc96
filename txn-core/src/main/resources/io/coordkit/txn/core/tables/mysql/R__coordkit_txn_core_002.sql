-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that the log of the first release lacks. Script 001 describes them.
SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_txn_log ADD COLUMN kind VARCHAR(16) CHARACTER SET ascii COLLATE ascii_bin NULL')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_txn_log' AND column_name = 'kind');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_txn_log ADD COLUMN abort_code VARCHAR(24) CHARACTER SET ascii COLLATE ascii_bin NULL')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_txn_log' AND column_name = 'abort_code');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_txn_log ADD COLUMN abort_participant VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NULL')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_txn_log' AND column_name = 'abort_participant');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_txn_log ADD COLUMN traceparent VARCHAR(55) CHARACTER SET ascii COLLATE ascii_bin NULL')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_txn_log' AND column_name = 'traceparent');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
