-- liquibase formatted sql
-- changeset coordkit:001

-- Leases of the coordinators on this transaction log.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- start: the number of the last start under that name, which rises with every start.
-- coordinator: the name, a slash, and the number of the start.
-- until_ms: when the lease ends, in milliseconds since 1970 UTC by the database's clock.
CREATE TABLE IF NOT EXISTS coordkit_txn_coordinator (
  name        VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  start       BIGINT      NOT NULL,
  coordinator VARCHAR(96) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  until_ms    BIGINT      NOT NULL,
  PRIMARY KEY (name),
  UNIQUE KEY uq_coordkit_txn_coordinator (coordinator)
) ENGINE = InnoDB;

-- Coordkit transaction log, format 2. Each row is the decision about one transaction.
-- For MySQL 8 or later and MariaDB 10.6 or later.
-- Times are milliseconds since 1970 UTC by the database's clock.
-- The collation is binary: Order-1 and order-1 are two transactions.
-- format: the format of the row, including the column branches.
-- state: 1 committing, 2 aborting, 3 committed, 4 aborted.
-- coordinator: the coordinator that carries out the decision.
-- attention: 1 if an operator must act.
-- note: what is wrong, or why an operator ended the transaction.
-- The last four columns exist since the second release. They are NULL if there is no value, or it is unknown.
-- kind: the kind of coordinator, tcc or two-phase.
-- abort_code: why the transaction was aborted, as a text of AbortCode. If the participant refused with a business
-- code of its own, a colon and that code.
-- abort_participant: the participant that caused the abort.
-- traceparent: the W3C header of the trace in which the transaction began.
CREATE TABLE IF NOT EXISTS coordkit_txn_log (
  gid         VARCHAR(64)  CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  format      SMALLINT     NOT NULL,
  state       SMALLINT     NOT NULL,
  epoch       BIGINT       NOT NULL,
  coordinator VARCHAR(96)  CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  reason      VARCHAR(500) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  decided_ms  BIGINT       NOT NULL,
  deadline_ms BIGINT       NOT NULL,
  attention   SMALLINT     NOT NULL,
  note        VARCHAR(1000) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  branches    LONGBLOB     NOT NULL,
  kind              VARCHAR(16) CHARACTER SET ascii COLLATE ascii_bin NULL,
  abort_code        VARCHAR(24) CHARACTER SET ascii COLLATE ascii_bin NULL,
  abort_participant VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NULL,
  traceparent       VARCHAR(55) CHARACTER SET ascii COLLATE ascii_bin NULL,
  PRIMARY KEY (gid),
  KEY ix_coordkit_txn_log_state (state, decided_ms)
) ENGINE = InnoDB;
