-- Coordkit worker leases, PostgreSQL 13 or later. Times in milliseconds since 1970.
CREATE TABLE IF NOT EXISTS coordkit_worker_lease (
  tag            VARCHAR(128) COLLATE "C" NOT NULL,
  worker         INT          NOT NULL,
  owner          VARCHAR(40)  COLLATE "C" NOT NULL,
  reserved_until BIGINT       NOT NULL,
  PRIMARY KEY (tag, worker)
);
