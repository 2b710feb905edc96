-- The branches that XA participants have committed in this database.
-- For PostgreSQL 13 or later.
-- Each row is written in the same database transaction as the work of its branch.
-- payload_hash: the SHA-256 hash of the payload, to recognise a repeated call with another payload.
-- done_ms: when the work was done, in milliseconds since 1970 UTC by this database's clock.
-- qualifier: that part of the branch's XA id, which shows its log and its participant; NULL if it is unknown.
CREATE TABLE IF NOT EXISTS coordkit_xa_guard (
  gid     VARCHAR(64) COLLATE "C" NOT NULL,
  branch  VARCHAR(32) COLLATE "C" NOT NULL,
  payload_hash CHAR(64) NOT NULL,
  done_ms BIGINT      NOT NULL,
  qualifier VARCHAR(64) COLLATE "C",
  PRIMARY KEY (gid, branch)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_xa_guard_done ON coordkit_xa_guard (done_ms);
