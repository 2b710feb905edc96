-- Coordkit id ranges from auto-increment columns, MySQL 8 or later and MariaDB 10.6 or later. Each row here has a table
-- id_ticket_<id>, whose AUTO_INCREMENT column numbers the ranges. Each range has step ids. Never change the step of a row.
CREATE TABLE IF NOT EXISTS id_ticket_tag (
  id   INT          NOT NULL AUTO_INCREMENT,
  tag  VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  step INT          NOT NULL,
  PRIMARY KEY (id),
  UNIQUE KEY uk_id_ticket_tag (tag)
) ENGINE = InnoDB
