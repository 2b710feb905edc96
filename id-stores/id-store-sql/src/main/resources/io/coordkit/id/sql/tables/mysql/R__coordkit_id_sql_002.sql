-- liquibase formatted sql
-- changeset coordkit:002

-- coordkit_server: the server on which the row was last written. Another one may lack later writes, after a failover.
-- coordkit_step: the largest recent increase of max_id. The first allocation on another server skips 100 of these.

SET @coordkit_wait = @@lock_wait_timeout, @coordkit_row_wait = @@innodb_lock_wait_timeout;
SET lock_wait_timeout = 5, innodb_lock_wait_timeout = 5;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE id_generator ADD COLUMN coordkit_server VARCHAR(36)')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'id_generator' AND column_name = 'coordkit_server');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE id_generator ADD COLUMN coordkit_step BIGINT')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'id_generator' AND column_name = 'coordkit_step');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE coordkit_worker_lease ADD COLUMN coordkit_server VARCHAR(36)')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'coordkit_worker_lease' AND column_name = 'coordkit_server');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;
SET lock_wait_timeout = @coordkit_wait, innodb_lock_wait_timeout = @coordkit_row_wait;
