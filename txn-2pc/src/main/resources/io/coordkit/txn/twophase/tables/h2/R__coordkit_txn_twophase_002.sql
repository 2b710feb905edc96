-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that tables of the first three releases lack. Script 001 describes them.
-- H2 copies a table that lacks a column. First stop all processes, and back up the database.
ALTER TABLE coordkit_xa_guard ADD COLUMN IF NOT EXISTS qualifier VARCHAR(64);
ALTER TABLE coordkit_xa_three_phase ADD COLUMN IF NOT EXISTS sent_name VARCHAR(64);
