-- liquibase formatted sql
-- changeset coordkit:002

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'ALTER TABLE parcel ADD COLUMN weight INT')
  FROM information_schema.columns
  WHERE table_schema = DATABASE() AND table_name = 'parcel' AND column_name = 'weight');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

SET @coordkit = (SELECT IF(COUNT(*) > 0, 'DO 0',
  'CREATE INDEX ix_parcel_weight ON parcel (weight)')
  FROM information_schema.statistics
  WHERE table_schema = DATABASE() AND table_name = 'parcel' AND index_name = 'ix_parcel_weight');
PREPARE coordkit FROM @coordkit;
EXECUTE coordkit;

DEALLOCATE PREPARE coordkit;

CREATE TABLE IF NOT EXISTS parcel_label (
  id INT NOT NULL,
  PRIMARY KEY (id)
);
