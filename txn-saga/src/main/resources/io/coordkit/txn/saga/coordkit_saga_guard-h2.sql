-- Coordkit saga guard, format 1, for H2 2.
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
  run_id        VARCHAR(64) NOT NULL,
  step          VARCHAR(64) NOT NULL,
  participant   VARCHAR(64) NOT NULL,
  saga_id       VARCHAR(64) NOT NULL,
  saga_name     VARCHAR(64) NOT NULL,
  state         SMALLINT NOT NULL,
  seen          BIGINT NOT NULL,
  request       BLOB,
  result        BLOB,
  business_code VARCHAR(23),
  created_ms    BIGINT NOT NULL,
  ended_ms      BIGINT,
  PRIMARY KEY (run_id, step)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_saga_guard_ended ON coordkit_saga_guard (ended_ms);
