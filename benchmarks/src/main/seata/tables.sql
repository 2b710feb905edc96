-- The tables that Seata needs on MySQL for Try-Confirm-Cancel, with the indexes that its manual asks for.

-- The server's store.
CREATE TABLE global_table (
  xid VARCHAR(128) PRIMARY KEY, transaction_id BIGINT, status TINYINT, begin_time BIGINT, timeout INT,
  application_id VARCHAR(32), transaction_service_group VARCHAR(32), transaction_name VARCHAR(128),
  application_data VARCHAR(2000), gmt_create DATETIME, gmt_modified DATETIME,
  KEY (status, gmt_modified), KEY (transaction_id)
);

CREATE TABLE branch_table (
  branch_id BIGINT PRIMARY KEY, xid VARCHAR(128), transaction_id BIGINT, status TINYINT, branch_type VARCHAR(8),
  resource_group_id VARCHAR(32), resource_id VARCHAR(256), client_id VARCHAR(64), application_data VARCHAR(2000),
  gmt_create DATETIME(6), gmt_modified DATETIME(6),
  KEY (xid)
);

-- It stays empty, but the server deletes from it.
CREATE TABLE lock_table (row_key VARCHAR(128) PRIMARY KEY, xid VARCHAR(128), branch_id BIGINT, status TINYINT, KEY (xid));

-- The participants' fence.
CREATE TABLE tcc_fence_log (
  xid VARCHAR(128), branch_id BIGINT, action_name VARCHAR(64), status TINYINT,
  gmt_create DATETIME(3), gmt_modified DATETIME(3),
  PRIMARY KEY (xid, branch_id), KEY (gmt_modified), KEY (status)
);
