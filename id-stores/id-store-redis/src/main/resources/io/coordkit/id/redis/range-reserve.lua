-- Adds ids that the durable store, called the floor, has reserved.
-- Does nothing if the server id has changed, or if the key already has these ids or newer ones.
-- KEYS[1]  the hash of a tag
-- ARGV     from, to, number of ids, server id before the reservation
-- Returns {1} if the ids were added, else {0}. Ids that were not added are never issued. The script compares ids as
-- text, because numbers in Lua are exact only up to 53 bits.
local server = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
local history = string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
if server .. history ~= ARGV[4] then
  return {'0'}
end
local found = redis.call('HMGET', KEYS[1], 'of', 'from', 'to', 'used', 'size')
local to = found[3]
if to and (#ARGV[1] < #to or (#ARGV[1] == #to and ARGV[1] < to)) then
  return {'0'}
end
if found[1] == ARGV[4] and tonumber(found[4]) < tonumber(found[5]) then
  if to ~= ARGV[1] then
    return {'0'}
  end
  redis.call('HSET', KEYS[1], 'to', ARGV[2])
  redis.call('HINCRBY', KEYS[1], 'size', ARGV[3])
  return {'1'}
end
redis.call('HSET', KEYS[1], 'of', ARGV[4], 'from', ARGV[1], 'to', ARGV[2], 'used', '0', 'size', ARGV[3])
redis.call('HINCRBY', KEYS[1], 'n', 1)
return {'1'}
