-- liquibase formatted sql
-- changeset coordkit:001

-- Coordkit ids that have taken effect at a receiver, format 1, for MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the clock of this database.
-- id: in UTF-8. seen: the number of committed calls with this id. result: what the first call returned, or NULL.
CREATE TABLE IF NOT EXISTS coordkit_inbox (
  receiver   VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  id         VARBINARY(255) NOT NULL,
  seen       BIGINT NOT NULL,
  expires_ms BIGINT NOT NULL,
  result     MEDIUMBLOB,
  PRIMARY KEY (receiver, id),
  KEY ix_coordkit_inbox_expires (expires_ms)
) ENGINE = InnoDB;

-- Coordkit messages that are not delivered yet, format 1, for MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the clock of this database.
-- seq: ascends in the order of the commits within one key.
-- message_key: the key in UTF-8. A message without a key has the byte 255 and its id here.
-- claim: the random number of the last claim, or NULL. due_ms: the end of its lease, or the time of the next attempt.
-- last_error: in UTF-8.
-- origin_mark: always NULL. Tables that the first four releases created lack this column. Never add it to them.
CREATE TABLE IF NOT EXISTS coordkit_outbox (
  seq         BIGINT NOT NULL AUTO_INCREMENT,
  id          VARCHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  destination VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  message_key VARBINARY(255) NOT NULL,
  created_ms  BIGINT NOT NULL,
  failures    INT NOT NULL,
  last_error  VARBINARY(1200),
  claim       BIGINT,
  due_ms      BIGINT NOT NULL,
  traceparent VARCHAR(55) CHARACTER SET ascii COLLATE ascii_bin,
  body_size   INT NOT NULL,
  `body`      MEDIUMBLOB NOT NULL,
  origin_mark SMALLINT,
  PRIMARY KEY (seq),
  KEY ix_coordkit_outbox_order (destination, message_key, seq)
) ENGINE = InnoDB;

-- Coordkit locks for the keys of messages, format 1, for MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the clock of this database.
-- A transaction locks the row of a destination and key before it writes a message. Rows can be deleted at any time.
CREATE TABLE IF NOT EXISTS coordkit_outbox_key (
  key_hash BIGINT NOT NULL,
  used_ms  BIGINT NOT NULL,
  PRIMARY KEY (key_hash)
) ENGINE = InnoDB;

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
