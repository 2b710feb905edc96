-- liquibase formatted sql
-- changeset coordkit:001
SET LOCAL lock_timeout = '5s';

-- Coordkit sagas, format 1, for PostgreSQL 13 or later. One row for each saga.
-- Times are milliseconds since 1970 UTC by the clock of this database. 9223372036854775807 means never.
-- run_id: random, because an id can be used again after the retention. seen: 1, plus starts that raced with the first.
-- steps: name, kind, role and participant of each step. plan: a hash of name, version and steps.
-- After kind and role, a step in trouble has counts such as a1 or d2. While they change its calls, plan is inverted.
-- state: 1 running, 2 compensating, 3 completed, 4 compensated, 5 abandoned.
-- step_no: the current step, from 0. done: the number of actions that are known to be done.
-- epoch: rises with each change, and so with each new owner.
-- queue: the plan and the step that the saga waits for until due_ms; r while its owner runs it; x and the plan if it has
-- finished but its participants do not know that yet; z after that. A finished saga has its end in due_ms.
-- called_ms: when the current call was first made. doubt: 1 if a local step may have committed a part of its work.
-- attention: 0 none, 1 a call has failed, 2 a service may have forgotten its key, 3 a step is in doubt,
-- 4 stopped by an operator, 5 a participant is in doubt, 6 a settled action lacks its result, 7 a settled call has
-- succeeded late. A finished saga with 7 has the queue w.
-- reason, last_error and changes are texts in UTF-8, which any database can store.
-- origin_mark: always NULL. Tables that the first four releases created lack this column. Never add it to them.
CREATE TABLE IF NOT EXISTS coordkit_saga (
  id            VARCHAR(64) COLLATE "C" NOT NULL,
  run_id        VARCHAR(32) COLLATE "C" NOT NULL,
  seen          BIGINT NOT NULL,
  name          VARCHAR(64) COLLATE "C" NOT NULL,
  version       INT NOT NULL,
  plan          VARCHAR(16) COLLATE "C" NOT NULL,
  steps         VARCHAR(7000) COLLATE "C" NOT NULL,
  input         BYTEA NOT NULL,
  trace         VARCHAR(64) COLLATE "C" NOT NULL,
  started_ms    BIGINT NOT NULL,
  deadline_ms   BIGINT NOT NULL,
  epoch         BIGINT NOT NULL,
  state         SMALLINT NOT NULL,
  step_no       SMALLINT NOT NULL,
  done          SMALLINT NOT NULL,
  results       BYTEA NOT NULL,
  owner         VARCHAR(96) COLLATE "C" NOT NULL,
  queue         VARCHAR(24) COLLATE "C" NOT NULL,
  due_ms        BIGINT NOT NULL,
  called_ms     BIGINT NOT NULL,
  doubt         SMALLINT NOT NULL,
  attempts      INT NOT NULL,
  last_error    BYTEA NOT NULL,
  attention     SMALLINT NOT NULL,
  attention_ms  BIGINT,
  cause         VARCHAR(16) COLLATE "C" NOT NULL,
  business_code VARCHAR(32) COLLATE "C" NOT NULL,
  reason        BYTEA NOT NULL,
  changes       BYTEA NOT NULL,
  origin_mark   SMALLINT,
  PRIMARY KEY (id)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_queue ON coordkit_saga (queue, due_ms);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_started ON coordkit_saga (started_ms, id);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_attention ON coordkit_saga (attention_ms) WHERE attention_ms IS NOT NULL;

-- Coordkit saga guard, format 1, for PostgreSQL 13 or later.
-- This table is in the participant's own database. It has one row for each step of a saga's run.
-- state: 1 done, 2 refused, 3 compensated. 4 and 6 mean done and compensated, but in doubt: a stored procedure has
-- committed in the middle of the work, so it may be done in part.
-- seen: the number of calls, including repeated ones.
-- request: what the action got. NULL after a refusal, and if the compensation came first.
-- result: what the action returned, or the reason of its refusal in UTF-8.
-- created_ms, ended_ms: milliseconds since 1970 UTC by the clock of this database. ended_ms is NULL until the saga has
-- reported its end. Only rows with such a time are ever deleted.
-- If a run ends without a row, it gets one whose step begins with "end ".
-- A row whose step begins with "act " or "compensate " counts the repeats of a call that have not returned.
CREATE TABLE IF NOT EXISTS coordkit_saga_guard (
  run_id        VARCHAR(64) COLLATE "C" NOT NULL,
  step          VARCHAR(64) COLLATE "C" NOT NULL,
  participant   VARCHAR(64) COLLATE "C" NOT NULL,
  saga_id       VARCHAR(64) COLLATE "C" NOT NULL,
  saga_name     VARCHAR(64) COLLATE "C" NOT NULL,
  state         SMALLINT NOT NULL,
  seen          BIGINT NOT NULL,
  request       BYTEA,
  result        BYTEA,
  business_code VARCHAR(23) COLLATE "C",
  created_ms    BIGINT NOT NULL,
  ended_ms      BIGINT,
  PRIMARY KEY (run_id, step)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_guard_ended ON coordkit_saga_guard (ended_ms);

-- Coordkit sagas, format 1, for PostgreSQL 13 or later.
-- One row for each process and each definition that it can run. owner and plan are as in coordkit_saga.
-- until_ms: the end of the process's lease, in milliseconds since 1970 UTC by the clock of this database.
CREATE TABLE IF NOT EXISTS coordkit_saga_process (
  owner         VARCHAR(96) COLLATE "C" NOT NULL,
  plan          VARCHAR(16) COLLATE "C" NOT NULL,
  until_ms      BIGINT NOT NULL,
  PRIMARY KEY (owner, plan)
);
