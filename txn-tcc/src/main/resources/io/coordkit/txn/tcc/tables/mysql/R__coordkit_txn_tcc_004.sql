-- liquibase formatted sql
-- changeset coordkit:004

-- The processes that have closed as planned while they repeated a confirm or cancel. They count as no deaths.
-- process: the random id that the notes of a branch have as its runner.
-- closed_ms: milliseconds since 1970 UTC by the clock of this database. Each new row deletes those older than 7 days.
CREATE TABLE IF NOT EXISTS coordkit_tcc_closed (
  process   VARCHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  closed_ms BIGINT NOT NULL,
  PRIMARY KEY (process)
) ENGINE = InnoDB;
