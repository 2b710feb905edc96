-- liquibase formatted sql
-- changeset coordkit:002

-- One row for each process of a service with a name, and each saga that it runs.
-- owner: a random id of the process.
-- until_ms: the end of the claim, in milliseconds since 1970 UTC by the clock of this database.
CREATE TABLE IF NOT EXISTS coordkit_saga_claim (
  owner    VARCHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  name     VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  service  VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  until_ms BIGINT NOT NULL,
  PRIMARY KEY (owner, name)
) ENGINE = InnoDB;
