-- Requests a read-write lock for a candidate (a lock request), and puts the candidate into the queue if it is not
-- there. A writer gets the lock if no candidate is ahead of it. A reader gets the lock if no writer is ahead of it. A
-- candidate that does not wait enters only if it gets the lock, or it would refuse the next one.
-- KEYS  1 all candidates by arrival, 2 all candidates by the server time in ms after which each counts as dead, 3 the
--       writers by arrival, 4 the waiting candidates by arrival, 5 the last grant and the writer that received it, 6
--       the highest grant of the bucket
-- ARGV  1 candidate, 2 TTL in ms, 3 'w' for a writer, 'r' for a reader, 4 '1' if the candidate waits
-- Returns {1, grant} if the candidate has the lock, else {0, ms until the first candidate ahead counts as dead}. If the
--         caller does not know the term, nothing happens, and the reply is {-1, term, its age}
local candidate, ttl, writes = ARGV[1], tonumber(ARGV[2]), ARGV[3] == 'w'
local time = redis.call('TIME')
local now = millis(time)
local term = current_term(now)
if term ~= known then
  return {-1, term, age(term, now)}
end

for _, dead in ipairs(redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', string.format('(%.0f', now))) do
  remove(dead)
end

local ahead = redis.call('ZRANGE', writes and KEYS[1] or KEYS[3], 0, 0, 'WITHSCORES')
local function busy()
  return {0, string.format('%.0f', redis.call('ZSCORE', KEYS[2], ahead[1]) - now)}
end

local position = redis.call('ZSCORE', KEYS[1], candidate)
if not position and #ahead > 0 and ARGV[4] ~= '1' then
  return busy()
end
if not position then
  local writer, reason = unpack(redis.call('HMGET', KEYS[5], 'writer', '!' .. candidate))
  local revoked_until = reason and redis.call('ZSCORE', KEYS[2], '!' .. candidate)
  if revoked_until then -- a late copy of the request must not undo a forced release
    return {0, string.format('%.0f', revoked_until - now)}
  end
  if writer == candidate then
    redis.call('HSET', KEYS[5], 'writer', '') -- it needs a new grant, because others may have had the lock since
  end
  local last = redis.call('ZRANGE', KEYS[1], -1, -1, 'WITHSCORES')
  position = #last == 0 and 1 or last[2] + 1
  redis.call('ZADD', KEYS[1], position, candidate)
  if writes then
    redis.call('ZADD', KEYS[3], position, candidate)
  end
end
redis.call('ZADD', KEYS[2], string.format('%.0f', now + ttl), candidate)

local answer
if #ahead > 0 and tonumber(ahead[2]) < tonumber(position) then
  redis.call('ZADD', KEYS[4], position, candidate)
  answer = busy()
else
  redis.call('ZREM', KEYS[4], candidate)
  local grant = redis.call('HGET', KEYS[5], 'grant')
  if not grant or (writes and redis.call('HGET', KEYS[5], 'writer') ~= candidate) then
    grant = next_grant(time, KEYS[6])
    redis.call('HSET', KEYS[5], 'grant', grant, 'writer', writes and candidate or '')
  end
  answer = {1, grant}
end

for i = 1, 5 do
  if redis.call('PTTL', KEYS[i]) < ttl then -- never shortened, because the TTL of another candidate may be longer
    redis.call('PEXPIRE', KEYS[i], ARGV[2])
  end
end
return answer
