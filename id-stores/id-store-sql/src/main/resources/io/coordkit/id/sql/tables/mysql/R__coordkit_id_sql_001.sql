-- liquibase formatted sql
-- changeset coordkit:001

-- Coordkit worker leases, MySQL 8 or later and MariaDB 10.6 or later. Times in milliseconds since 1970.
CREATE TABLE IF NOT EXISTS coordkit_worker_lease (
  tag            VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  worker         INT          NOT NULL,
  owner          VARCHAR(40)  CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  reserved_until BIGINT       NOT NULL,
  PRIMARY KEY (tag, worker)
) ENGINE = InnoDB;

-- Coordkit id ranges, MySQL 8 or later and MariaDB 10.6 or later. The binary collation makes tags case-sensitive.
CREATE TABLE IF NOT EXISTS id_generator (
  id       BIGINT       NOT NULL AUTO_INCREMENT,
  biz_type VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  max_id   BIGINT       NOT NULL,
  step     INT          NOT NULL,
  version  BIGINT       NOT NULL,
  PRIMARY KEY (id),
  UNIQUE KEY uk_id_generator_biz_type (biz_type)
) ENGINE = InnoDB;

-- Coordkit id ranges from auto-increment columns, MySQL 8 or later and MariaDB 10.6 or later. Each row here has a table
-- id_ticket_<id>, whose AUTO_INCREMENT column numbers the ranges. Each range has step ids. Never change the step of a row.
CREATE TABLE IF NOT EXISTS id_ticket_tag (
  id   INT          NOT NULL AUTO_INCREMENT,
  tag  VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  step INT          NOT NULL,
  PRIMARY KEY (id),
  UNIQUE KEY uk_id_ticket_tag (tag)
) ENGINE = InnoDB;

-- Leaf's table, for MySQL 8 or later and MariaDB 10.6 or later. The binary collation makes tags case-sensitive.
CREATE TABLE IF NOT EXISTS leaf_alloc (
  biz_tag     VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  max_id      BIGINT       NOT NULL DEFAULT 1,
  step        INT          NOT NULL,
  description VARCHAR(256) DEFAULT NULL,
  update_time TIMESTAMP    NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
  PRIMARY KEY (biz_tag)
) ENGINE = InnoDB;
