-- Renews the holders of read-write locks of one bucket.
-- KEYS  for each holder the first five keys of share-request.lua
-- ARGV  1 TTL in ms, then for each holder the id of its lock request and its grant ('CANDIDATE GRANT')
-- Returns for each holder 1 if it was renewed, 0 if it no longer has the lock, or a text with the reason if it was
--         released by force
local ttl = tonumber(ARGV[1])
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local expiry = string.format('%.0f', now + ttl)
local answers = {}
-- A Redis without free memory refuses a command such as ZADD only if it is the first write of a script. So this
-- harmless write comes first.
redis.call('ZREM', KEYS[2], '')
for i = 1, #ARGV - 1 do
  local first = 5 * (i - 1)
  local candidate, grant = string.match(ARGV[i + 1], '^(%S+) (%d+)$')
  local alive = redis.call('ZSCORE', KEYS[first + 2], candidate)
  -- If a holder has lost its position, a late copy of its request can queue it again. It then waits or has another grant.
  if alive and tonumber(alive) >= now and redis.call('ZSCORE', KEYS[first + 1], candidate)
      and not redis.call('ZSCORE', KEYS[first + 4], candidate)
      and redis.call('HGET', KEYS[first + 5], 'grant') == grant then
    redis.call('ZADD', KEYS[first + 2], expiry, candidate)
    for key = first + 1, first + 5 do
      if redis.call('PTTL', KEYS[key]) < ttl then
        redis.call('PEXPIRE', KEYS[key], ARGV[1])
      end
    end
    answers[i] = 1
  else
    answers[i] = redis.call('HGET', KEYS[first + 5], '!' .. candidate) or 0
  end
end
return answers
