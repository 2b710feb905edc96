-- Renews the holders of read-write locks of one bucket, and reclaims the locks that a restart or failover has lost.
-- KEYS  for each holder the first five keys of share-request.lua
-- ARGV  1 TTL in ms, then for each holder the id of its lock request, its grant, and 'w' for a writer or 'r' for a
--       reader ('CANDIDATE GRANT SIDE')
-- Returns for each holder 1 if it was renewed, 0 if it no longer has the lock, or a text with the reason if it was
--         released by force; then the term and its age
local ttl = tonumber(ARGV[1])
local expiry = string.format('%.0f', now + ttl)

-- If a holder has lost its position, a late copy of its request can queue it again. It then waits or has another grant.
local function holds(first, candidate, grant)
  local alive = redis.call('ZSCORE', KEYS[first + 2], candidate)
  return alive and tonumber(alive) >= now and redis.call('ZSCORE', KEYS[first + 1], candidate)
      and not redis.call('ZSCORE', KEYS[first + 4], candidate)
      and redis.call('HGET', KEYS[first + 5], 'grant') == grant
end

-- Puts a holder at the head of the queue, unless Redis knows a later one. Readers get the grant of the writer before
-- them, so with equal grants the reader is later. Earlier holders are removed, because their releases were lost.
local function reclaim(first, candidate, grant, writes)
  local stored = tonumber(redis.call('HGET', KEYS[first + 5], 'grant') or 0)
  if stored > tonumber(grant) or (stored == tonumber(grant) and writes) then
    return false
  end
  remove(candidate, first)
  for _, other in ipairs(redis.call('ZRANGE', KEYS[first + (stored < tonumber(grant) and 1 or 3)], 0, -1)) do
    if not redis.call('ZSCORE', KEYS[first + 4], other) then
      remove(other, first)
    end
  end
  local position = (redis.call('ZRANGE', KEYS[first + 1], 0, 0, 'WITHSCORES')[2] or 2) - 1
  redis.call('ZADD', KEYS[first + 1], position, candidate)
  if writes then
    redis.call('ZADD', KEYS[first + 3], position, candidate)
  end
  redis.call('HSET', KEYS[first + 5], 'grant', grant, 'writer', writes and candidate or '')
  stay_above(grant)
  return true
end

local answers = {}
-- A Redis without free memory refuses a command such as ZADD only if it is the first write of a script. So this
-- harmless write comes first.
redis.call('ZREM', KEYS[2], '')
for i = 1, #ARGV - 1 do
  local first = 5 * (i - 1)
  local candidate, grant, side = string.match(ARGV[i + 1], '^(%S+) (%d+) (%a)$')
  local has = holds(first, candidate, grant)
  local revoked = not has and redis.call('HGET', KEYS[first + 5], '!' .. candidate)
  if has or (may_reclaim and not revoked and reclaim(first, candidate, grant, side == 'w')) then
    redis.call('ZADD', KEYS[first + 2], expiry, candidate)
    for key = first + 1, first + 5 do
      if redis.call('PTTL', KEYS[key]) < ttl then
        redis.call('PEXPIRE', KEYS[key], ARGV[1])
      end
    end
    answers[i] = 1
  else
    answers[i] = revoked or 0
  end
end
return with_term(answers)
