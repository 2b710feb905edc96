-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that tables of the first three releases lack. Script 001 describes them.
SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_xa_guard ADD COLUMN qualifier VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_xa_guard' AND column_name = 'qualifier');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_xa_three_phase ADD COLUMN sent_name VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_xa_three_phase' AND column_name = 'sent_name');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
