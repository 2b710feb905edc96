-- Branches of three-phase commits.
-- For H2 2.x.
-- state: C can commit, P pre-committed, Y committed by itself, N rolled back by itself.
-- home: the name of the transaction log that decides.
-- deadline_ms: the transaction's deadline, by the clock of that log.
-- changed_ms: the last change of the state, or the last answer of a log that did not know the outcome yet.
-- decided: the decision, C commit or A abort. decided_ms: since when it is known.
-- sent_name: in state Y or N, the coordinator's name for the participant; NULL if it is unknown.
-- All times are milliseconds since 1970 UTC. changed_ms and decided_ms are by this database's clock.
-- A row in state C or P is deleted when its branch has ended.
CREATE TABLE IF NOT EXISTS coordkit_xa_three_phase (
  gid         VARCHAR(64) NOT NULL,
  branch      VARCHAR(32) NOT NULL,
  state       CHAR(1)     NOT NULL,
  home        VARCHAR(64) NOT NULL,
  coordinator VARCHAR(96) NOT NULL,
  deadline_ms BIGINT      NOT NULL,
  changed_ms  BIGINT      NOT NULL,
  decided     CHAR(1),
  decided_ms  BIGINT,
  sent_name   VARCHAR(64),
  PRIMARY KEY (gid, branch)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_xa_three_phase_state ON coordkit_xa_three_phase (state, changed_ms);
