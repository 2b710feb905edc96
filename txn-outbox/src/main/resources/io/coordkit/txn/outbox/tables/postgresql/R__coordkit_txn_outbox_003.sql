-- liquibase formatted sql
-- changeset coordkit:003

-- headers: name=value pairs, percent-encoded in UTF-8 and joined by &. NULL if the message has no headers.
SET LOCAL lock_timeout = '5s';
ALTER TABLE coordkit_outbox ADD COLUMN IF NOT EXISTS headers BYTEA;
ALTER TABLE coordkit_outbox_skipped ADD COLUMN IF NOT EXISTS headers BYTEA;
