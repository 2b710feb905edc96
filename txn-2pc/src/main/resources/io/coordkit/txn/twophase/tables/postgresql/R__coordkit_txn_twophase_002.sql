-- liquibase formatted sql
-- changeset coordkit:002
SET LOCAL lock_timeout = '5s';

-- Adds the columns that tables of the first three releases lack. Script 001 describes them.
ALTER TABLE coordkit_xa_guard ADD COLUMN IF NOT EXISTS qualifier VARCHAR(64) COLLATE "C";
ALTER TABLE coordkit_xa_three_phase ADD COLUMN IF NOT EXISTS sent_name VARCHAR(64) COLLATE "C";
