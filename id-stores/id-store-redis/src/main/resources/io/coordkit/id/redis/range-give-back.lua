-- Takes back the unused end of the latest range.
-- KEYS[1]  the hash of a tag
-- ARGV     number of ids; n, server id and start of the reservation when the range was taken
-- Returns {1} if the ids were taken back, else {0}. Each change increments n, so a repeated call changes nothing.
-- If the key was lost and created again, n may have the same value, but the start of the reservation differs.
local server = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
local history = string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
local found = redis.call('HMGET', KEYS[1], 'of', 'n', 'from')
if server .. history ~= ARGV[3] or found[1] ~= ARGV[3] or found[2] ~= ARGV[2] or found[3] ~= ARGV[4] then
  return {'0'}
end
redis.call('HINCRBY', KEYS[1], 'used', '-' .. ARGV[1])
redis.call('HINCRBY', KEYS[1], 'n', 1)
return {'1'}
