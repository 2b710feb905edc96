-- liquibase formatted sql
-- changeset coordkit:003
SET LOCAL lock_timeout = '5s';

-- One row for each step of a saga that waits for a signal or a time. The start of the saga inserts these rows.
-- run_id, saga_id, step_no: as in coordkit_saga. Times are milliseconds since 1970 UTC by the clock of this database.
-- state: 0 open, 1 a signal has come, 2 closed without a signal, 3 an operator has sent the signal.
-- until_ms: the timeout, or the end of the sleep. NULL until the saga has reached the step.
-- payload, sent_ms: the value of the signal, and when it was sent.
-- queue: the plan and the step, from the signal until a process has seen that the saga needs no waking. Otherwise NULL.
-- In coordkit_saga, the kinds of such steps are S (signal), B (signal without a compensation) and T (time).
-- Their sagas end in the queue zw instead of z. Their attention can be 8 (signal overdue) or 9 (signal unreadable).
CREATE TABLE IF NOT EXISTS coordkit_saga_wait (
  run_id   VARCHAR(32) COLLATE "C" NOT NULL,
  step_no  SMALLINT NOT NULL,
  saga_id  VARCHAR(64) COLLATE "C" NOT NULL,
  state    SMALLINT NOT NULL,
  until_ms BIGINT,
  payload  BYTEA,
  sent_ms  BIGINT,
  queue    VARCHAR(24) COLLATE "C",
  PRIMARY KEY (run_id, step_no)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_wait_queue ON coordkit_saga_wait (queue, sent_ms) WHERE queue IS NOT NULL;
