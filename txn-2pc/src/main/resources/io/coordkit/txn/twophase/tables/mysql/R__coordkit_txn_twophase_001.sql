-- liquibase formatted sql
-- changeset coordkit:001

-- The branches that XA participants have committed in this database.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- Each row is written in the same database transaction as the work of its branch.
-- payload_hash: the SHA-256 hash of the payload, to recognise a repeated call with another payload.
-- done_ms: when the work was done, in milliseconds since 1970 UTC by this database's clock.
-- qualifier: that part of the branch's XA id, which shows its log and its participant; NULL if it is unknown.
CREATE TABLE IF NOT EXISTS coordkit_xa_guard (
  gid     VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  branch  VARCHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  payload_hash CHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  done_ms BIGINT NOT NULL,
  qualifier VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin,
  PRIMARY KEY (gid, branch),
  KEY ix_coordkit_xa_guard_done (done_ms)
) ENGINE=InnoDB;

-- Transactions that this database has committed alone, in one phase, or cannot commit alone any more.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- Each commit is written in the same database transaction as the work.
-- committed: 1 for a commit, 0 for an abort. After an abort here, the transaction log may still contain a decision.
-- reason: why the transaction was aborted.
-- decided_ms: when the row was written, in milliseconds since 1970 UTC by this database's clock.
CREATE TABLE IF NOT EXISTS coordkit_xa_outcome (
  gid        VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  committed  SMALLINT     NOT NULL,
  reason     VARCHAR(500) CHARACTER SET utf8mb4 NOT NULL,
  decided_ms BIGINT       NOT NULL,
  PRIMARY KEY (gid),
  KEY ix_coordkit_xa_outcome_decided (decided_ms)
) ENGINE=InnoDB;

-- The names under which this database is registered for two-phase commits.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- home: who uses the name, either the coordinators on one transaction log or all participants.
-- name: the registered name.
-- If home begins with "owner for", name is a random id that marks the branches of these users.
-- If home begins with "code", name is the participant for which that code stands in XA ids.
CREATE TABLE IF NOT EXISTS coordkit_xa_resource (
  home VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  name VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (home)
) ENGINE=InnoDB;

-- Branches of three-phase commits.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- state: C can commit, P pre-committed, Y committed by itself, N rolled back by itself.
-- home: the name of the transaction log that decides.
-- deadline_ms: the transaction's deadline, by the clock of that log.
-- changed_ms: the last change of the state, or the last answer of a log that did not know the outcome yet.
-- decided: the decision, C commit or A abort. decided_ms: since when it is known.
-- sent_name: in state Y or N, the coordinator's name for the participant; NULL if it is unknown.
-- All times are milliseconds since 1970 UTC. changed_ms and decided_ms are by this database's clock.
-- A row in state C or P is deleted when its branch has ended.
CREATE TABLE IF NOT EXISTS coordkit_xa_three_phase (
  gid         VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  branch      VARCHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  state       CHAR(1)     CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  home        VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  coordinator VARCHAR(96) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  deadline_ms BIGINT      NOT NULL,
  changed_ms  BIGINT      NOT NULL,
  decided     CHAR(1)     CHARACTER SET ascii COLLATE ascii_bin,
  decided_ms  BIGINT,
  sent_name   VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin,
  PRIMARY KEY (gid, branch),
  KEY ix_coordkit_xa_three_phase_state (state, changed_ms)
) ENGINE=InnoDB;
