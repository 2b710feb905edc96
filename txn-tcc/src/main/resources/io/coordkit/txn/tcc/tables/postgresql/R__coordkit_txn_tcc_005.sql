-- liquibase formatted sql
-- changeset coordkit:005

-- Coordkit call chains, format 1. The children that a try has called, until they acknowledge its confirm or cancel.
-- gid, parent: the key of the try's row in coordkit_tcc_guard. The notes of that row begin with "children true".
-- branch, participant, payload: the child's branch ID, name and request.
CREATE TABLE IF NOT EXISTS coordkit_tcc_child (
  gid         VARCHAR(64) COLLATE "C" NOT NULL,
  parent      VARCHAR(32) COLLATE "C" NOT NULL,
  branch      VARCHAR(32) COLLATE "C" NOT NULL,
  participant VARCHAR(64) COLLATE "C" NOT NULL,
  payload     BYTEA NOT NULL,
  PRIMARY KEY (gid, parent, branch)
);
