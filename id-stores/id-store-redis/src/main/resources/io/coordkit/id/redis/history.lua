-- This file is put before the scripts for worker numbers.
-- The replication id changes with every failover. It is empty if the server reports none.
local history = string.match(redis.call('INFO', 'replication'), 'master_replid:0*([1-9a-f]%x*)') or ''
