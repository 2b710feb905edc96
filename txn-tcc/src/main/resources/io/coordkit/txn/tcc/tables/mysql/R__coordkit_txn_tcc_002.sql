-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that tables of the first three releases lack. Script 001 describes them.
SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_tcc_guard ADD COLUMN result MEDIUMBLOB')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_tcc_guard' AND column_name = 'result');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_tcc_guard ADD COLUMN sent_name VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_tcc_guard' AND column_name = 'sent_name');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_tcc_guard ADD COLUMN notes BLOB')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_tcc_guard' AND column_name = 'notes');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_tcc_outside ADD COLUMN sent_name VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_tcc_outside' AND column_name = 'sent_name');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_tcc_outside ADD COLUMN notes BLOB')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_tcc_outside' AND column_name = 'notes');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
