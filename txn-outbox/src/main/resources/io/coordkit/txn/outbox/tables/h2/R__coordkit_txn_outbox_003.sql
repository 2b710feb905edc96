-- liquibase formatted sql
-- changeset coordkit:003

-- headers: name=value pairs, percent-encoded in UTF-8 and joined by &. NULL if the message has no headers.
ALTER TABLE coordkit_outbox ADD COLUMN IF NOT EXISTS headers VARBINARY(6400);
ALTER TABLE coordkit_outbox_skipped ADD COLUMN IF NOT EXISTS headers VARBINARY(6400);
