-- Takes ids from those that the durable store, called the floor, has reserved.
-- KEYS[1]  the hash of a tag: of, from, to, used, size, n
-- ARGV[1]  number of ids
-- Returns {server id, from, used before, taken, n}, or only {server id} if no reserved ids are left.
-- The server id changes with every restart and failover. The script then ignores the data, because it may be older than
-- the issued ids.
local server = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
local history = string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
local me = server .. history
local found = redis.call('HMGET', KEYS[1], 'of', 'from', 'used', 'size')
if found[1] ~= me then
  return {me}
end
local used = tonumber(found[3])
local taken = math.min(tonumber(ARGV[1]), tonumber(found[4]) - used)
if taken < 1 then
  return {me}
end
redis.call('HINCRBY', KEYS[1], 'used', string.format('%d', taken))
local n = redis.call('HINCRBY', KEYS[1], 'n', 1)
return {me, found[2], string.format('%d', used), string.format('%d', taken), string.format('%d', n)}
