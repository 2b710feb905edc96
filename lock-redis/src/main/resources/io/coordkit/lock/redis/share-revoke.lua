-- Puts '!' before a holder's entry in the queue of a read-write lock. The holder can then no longer renew the entry,
-- whatever its version of Coordkit. The entry keeps its position until the holder releases it or its TTL has passed.
-- KEYS  the first five keys of share-request.lua
-- ARGV  1 id of the holder's lock request, 2 reason
-- Returns {1} if that request held the lock, else {0}
local time = redis.call('TIME')
local alive = redis.call('ZSCORE', KEYS[2], ARGV[1])
if not alive or tonumber(alive) < time[1] * 1000 + math.floor(time[2] / 1000)
    or redis.call('ZSCORE', KEYS[4], ARGV[1]) then
  return {0}
end
for i = 1, 3 do
  local score = redis.call('ZSCORE', KEYS[i], ARGV[1])
  if score then
    redis.call('ZADD', KEYS[i], score, '!' .. ARGV[1]) -- first, because an empty set would lose its TTL
    redis.call('ZREM', KEYS[i], ARGV[1])
  end
end
redis.call('HSET', KEYS[5], '!' .. ARGV[1], ARGV[2])
return {1}
