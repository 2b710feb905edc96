-- liquibase formatted sql
-- changeset coordkit:003

-- One row, which the first participant with outside calls writes. Never change or delete it.
-- salt: a random part of the idempotency keys of services without a name.
-- It is used only if coordkit_tcc_outside has the column origin_mark.
CREATE TABLE IF NOT EXISTS coordkit_tcc_salt (
  id   INT NOT NULL,
  salt VARCHAR(36) NOT NULL,
  PRIMARY KEY (id)
);
