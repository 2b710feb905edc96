-- liquibase formatted sql
-- changeset coordkit:003

-- run_value: the run that has committed, and the type and value that its body returned, for retries of the gid.
-- NULL for an abort, or if it is unknown.
-- H2 copies a table that lacks a column. First stop all processes, and back up the database.
ALTER TABLE coordkit_xa_outcome ADD COLUMN IF NOT EXISTS run_value VARCHAR(1400);
