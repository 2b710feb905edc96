-- liquibase formatted sql
-- changeset coordkit:001

-- Coordkit TCC guard, format 2, for H2 2.x. This table is in the participant's own database.
-- Times are milliseconds since 1970 UTC by the clock of this database. Only deadline_ms is by the clock of the log.
-- participant: the participant that owns the branch.
-- sent_name: the coordinator's name for that participant; NULL if it is unknown.
-- state: 1 tried, 2 confirmed, 3 cancelled. 4, 5 and 6 mean the same, but in doubt: a stored procedure has committed in
-- the middle of the operation, so it may be done in part.
-- A branch also has 4 while its confirm or cancel is stopped.
-- notes: lines in UTF-8 about repeated calls and the actions of operators. Usually NULL.
-- seen: the number of tries and cancels, including repeated ones.
-- result: what the try returned; NULL if it returned nothing. Only participants with results need this column.
-- Only tried branches need these columns: payload, home (the name of the log) and coordinator, both for inquiries about
-- the outcome, and due_ms (the time of the next inquiry).
CREATE TABLE IF NOT EXISTS coordkit_tcc_guard (
  gid          VARCHAR(64) NOT NULL,
  branch       VARCHAR(32) NOT NULL,
  participant  VARCHAR(64) NOT NULL,
  state        SMALLINT    NOT NULL,
  epoch        BIGINT      NOT NULL,
  payload_hash CHAR(64)    NOT NULL,
  payload      BLOB,
  home         VARCHAR(64) NOT NULL,
  coordinator  VARCHAR(96) NOT NULL,
  deadline_ms  BIGINT      NOT NULL,
  due_ms       BIGINT,
  inquiries    INT         NOT NULL,
  seen         BIGINT      NOT NULL,
  updated_ms   BIGINT      NOT NULL,
  result       BLOB,
  sent_name    VARCHAR(64),
  notes        VARBINARY(65535),
  PRIMARY KEY (gid, branch)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_tcc_guard_due ON coordkit_tcc_guard (due_ms);
CREATE INDEX IF NOT EXISTS ix_coordkit_tcc_guard_updated ON coordkit_tcc_guard (updated_ms);

-- Coordkit outside calls, format 1, for H2 2.x. This table is in the participant's own database.
-- Times are milliseconds since 1970 UTC by the clock of this database. Only deadline_ms is by the clock of the log.
-- participant: the participant that owns the branch.
-- sent_name: the coordinator's name for that participant; NULL if it is unknown.
-- state: 1 open, 2 confirmed, 3 cancelled. 4, 5 and 6 mean the same, but the branch needs an operator.
-- 7 is open too, but keeps failing or was settled, so only processes that read the notes may run it.
-- notes: lines in UTF-8 about repeated calls and the actions of operators. Usually NULL.
-- seen: the number of tries and cancels, including repeated ones.
-- home: the name of the log. tried_ms: when the intent was stored; NULL if a cancel came first.
-- answer: NULL while the service's answer to the try is unknown, 1 reserved, 2 refused.
-- result: what the try returned. refusal: its kind, its business code and its reason, in UTF-8 with spaces between them.
-- decision: 2 or 3 as soon as the confirm or the cancel has begun, which was at decided_ms.
-- Only open branches need these columns: payload, coordinator, and due_ms (the time of the next inquiry).
-- origin_mark: always NULL. Tables that the first four releases created lack this column. Never add it to them.
CREATE TABLE IF NOT EXISTS coordkit_tcc_outside (
  gid          VARCHAR(64) NOT NULL,
  branch       VARCHAR(32) NOT NULL,
  participant  VARCHAR(64) NOT NULL,
  state        SMALLINT    NOT NULL,
  epoch        BIGINT      NOT NULL,
  payload_hash CHAR(64)    NOT NULL,
  payload      BLOB,
  home         VARCHAR(64) NOT NULL,
  coordinator  VARCHAR(96) NOT NULL,
  deadline_ms  BIGINT      NOT NULL,
  due_ms       BIGINT,
  inquiries    INT         NOT NULL,
  seen         BIGINT      NOT NULL,
  updated_ms   BIGINT      NOT NULL,
  result       BLOB,
  refusal      BLOB,
  answer       SMALLINT,
  decision     SMALLINT,
  tried_ms     BIGINT,
  decided_ms   BIGINT,
  sent_name    VARCHAR(64),
  notes        VARBINARY(65535),
  origin_mark  SMALLINT,
  PRIMARY KEY (gid, branch)
);
CREATE INDEX IF NOT EXISTS ix_coordkit_tcc_outside_due ON coordkit_tcc_outside (due_ms);
CREATE INDEX IF NOT EXISTS ix_coordkit_tcc_outside_updated ON coordkit_tcc_outside (updated_ms);
