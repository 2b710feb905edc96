-- The names under which this database is registered for two-phase commits.
-- For H2 2.x.
-- home: who uses the name, either the coordinators on one transaction log or all participants.
-- name: the registered name.
-- If home begins with "owner for", name is a random id that marks the branches of these users.
-- If home begins with "code", name is the participant for which that code stands in XA ids.
CREATE TABLE IF NOT EXISTS coordkit_xa_resource (
  home VARCHAR(64) NOT NULL,
  name VARCHAR(64) NOT NULL,
  PRIMARY KEY (home)
);
