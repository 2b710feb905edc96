-- liquibase formatted sql
-- changeset coordkit:001

-- Coordkit locks, H2 2.x. Times in milliseconds since 1970.
CREATE TABLE IF NOT EXISTS coordkit_lock (
  name           VARBINARY(1024) NOT NULL,
  holder         VARCHAR(100)    NOT NULL,
  last_client    VARCHAR(100)    NOT NULL,
  last_grant     BIGINT          NOT NULL,
  expires_at     BIGINT          NOT NULL,
  reserved_until BIGINT          NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
);
