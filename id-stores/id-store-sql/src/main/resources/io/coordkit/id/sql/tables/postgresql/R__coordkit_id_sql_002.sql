-- liquibase formatted sql
-- changeset coordkit:002

-- coordkit_server: the server on which the row was last written. Another one may lack later writes, after a failover.
-- coordkit_step: the largest recent increase of max_id. The first allocation on another server skips 100 of these.

SET LOCAL lock_timeout = '5s';

DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_attribute
  WHERE attrelid = to_regclass(''id_generator'') AND attname = ''coordkit_server'')
  THEN ALTER TABLE id_generator ADD COLUMN IF NOT EXISTS coordkit_server VARCHAR(36); END IF; END';

DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_attribute
  WHERE attrelid = to_regclass(''id_generator'') AND attname = ''coordkit_step'')
  THEN ALTER TABLE id_generator ADD COLUMN IF NOT EXISTS coordkit_step BIGINT; END IF; END';

DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_attribute
  WHERE attrelid = to_regclass(''coordkit_worker_lease'') AND attname = ''coordkit_server'')
  THEN ALTER TABLE coordkit_worker_lease ADD COLUMN IF NOT EXISTS coordkit_server VARCHAR(36); END IF; END';
