-- Returns {the number of replicas that follow this primary}. A replica that still loads its first copy does not count.
local _, online = string.gsub(redis.call('INFO', 'replication'), 'state=online', '')
return {online}
