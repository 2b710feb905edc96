-- liquibase formatted sql
-- changeset coordkit:003

-- headers: name=value pairs, percent-encoded in UTF-8 and joined by &. NULL if the message has no headers.
SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_outbox ADD COLUMN headers VARBINARY(6400)')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_outbox' AND column_name = 'headers');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_outbox_skipped ADD COLUMN headers VARBINARY(6400)')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_outbox_skipped' AND column_name = 'headers');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
