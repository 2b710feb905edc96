-- Coordkit messages that are not delivered yet, format 1, for MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the clock of this database.
-- seq: ascends in the order of the commits within one key.
-- message_key: the key in UTF-8. A message without a key has the byte 255 and its id here.
-- claim: the random number of the last claim, or NULL. due_ms: the end of its lease, or the time of the next attempt.
-- last_error: in UTF-8.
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
  PRIMARY KEY (seq),
  KEY ix_coordkit_outbox_order (destination, message_key, seq)
) ENGINE = InnoDB;
