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
