-- Coordkit messages that operators have skipped, format 1, for MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the clock of this database.
-- Coordkit never deletes these rows. message_key, last_error, who and why are in UTF-8.
CREATE TABLE IF NOT EXISTS coordkit_outbox_skipped (
  seq         BIGINT NOT NULL,
  id          VARCHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  destination VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  message_key VARBINARY(255) NOT NULL,
  created_ms  BIGINT NOT NULL,
  failures    INT NOT NULL,
  last_error  VARBINARY(1200),
  skipped_ms  BIGINT NOT NULL,
  who         VARBINARY(1200) NOT NULL,
  why         VARBINARY(1200) NOT NULL,
  `body`      MEDIUMBLOB NOT NULL,
  PRIMARY KEY (id)
) ENGINE = InnoDB;
