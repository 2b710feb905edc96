-- Writes the record of a worker number. Does nothing if the record has changed since the caller read it, or if the
-- server's clock has gone back, or if there was a failover.
-- KEYS[1]  the hash of a tag
-- KEYS[2]  the hash of its replication ids
-- ARGV     number, expected record or '' for none, new record, the clock in ms when the caller read, the window in ms,
--          the replication id when the caller read
-- Returns {1} if the key has the new record, even if an earlier call wrote it and the reply was lost. Else returns {0}.
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('HGET', KEYS[1], ARGV[1]) or ''
local owner, reserved = string.match(ARGV[3], '^(%S*) (%d+)$')
if found == ARGV[3] or (ARGV[2] == '' and string.match(found, '^(%S*) ') == owner) then
  return {1}
end
if found ~= ARGV[2] or now < tonumber(ARGV[4]) or history ~= ARGV[6] then
  return {0}
end
local record = ARGV[3]
if found == '' then
  -- Since the read, another owner may have used the number, and Redis may have evicted its record. So the reserved time
  -- counts from this write. The caller finds that time at its next renewal, and begins after it.
  if now > ARGV[4] + ARGV[5] then
    return {0}
  end
  record = owner .. ' ' .. string.format('%d', reserved + now - ARGV[4])
end
redis.call('HSET', KEYS[1], ARGV[1], record)
redis.call('HSET', KEYS[2], ARGV[1], history)
return {1}
