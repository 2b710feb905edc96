-- liquibase formatted sql
-- changeset coordkit:001

-- Coordkit locks, PostgreSQL 13 or later. Times in milliseconds since 1970.
-- Only the name has an index. So PostgreSQL can update rows in place, and the table does not grow.
CREATE TABLE IF NOT EXISTS coordkit_lock (
  name           BYTEA           NOT NULL,
  holder         VARCHAR(100)    COLLATE "C" NOT NULL,
  last_grant     BIGINT          NOT NULL,
  expires_at     BIGINT          NOT NULL,
  waiters        BIGINT[]        NOT NULL DEFAULT '{}',
  notified       BIGINT,
  reserved_until BIGINT          NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
);
