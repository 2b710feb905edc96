-- liquibase formatted sql
-- changeset coordkit:002

SET LOCAL lock_timeout = '5s';
ALTER TABLE parcel ADD COLUMN IF NOT EXISTS weight INT;
CREATE INDEX IF NOT EXISTS ix_parcel_weight ON parcel (weight);

CREATE TABLE IF NOT EXISTS parcel_label (
  id INT NOT NULL,
  PRIMARY KEY (id)
);
