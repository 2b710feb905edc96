-- liquibase formatted sql
-- changeset coordkit:002

-- Adds the columns that tables of the first three releases lack. Script 001 describes them.
-- H2 copies a table that lacks a column. First stop all processes, and back up the database.
ALTER TABLE coordkit_tcc_guard ADD COLUMN IF NOT EXISTS result BLOB;
ALTER TABLE coordkit_tcc_guard ADD COLUMN IF NOT EXISTS sent_name VARCHAR(64);
ALTER TABLE coordkit_tcc_guard ADD COLUMN IF NOT EXISTS notes VARBINARY(65535);
ALTER TABLE coordkit_tcc_outside ADD COLUMN IF NOT EXISTS sent_name VARCHAR(64);
ALTER TABLE coordkit_tcc_outside ADD COLUMN IF NOT EXISTS notes VARBINARY(65535);
