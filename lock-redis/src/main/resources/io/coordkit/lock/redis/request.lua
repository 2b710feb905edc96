-- Requests a mutex for a candidate (a lock request). If the lock is free, the candidate gets it. If the candidate
-- already has it, the script returns the same grant again. If another one has it, a candidate that waits is put into
-- the queue.
-- KEYS  1 lock, 2 highest grant of the bucket, 3 queue, 4 arrivals
-- ARGV  1 candidate, 2 TTL in ms, 3 '1' if the candidate may be in the queue, 4 how long it waits in ms before it
--       counts as dead, or 0 if it does not wait
-- Returns {1, grant} if the candidate has the lock, else {0, remaining TTL of the holder in ms}. A candidate that waits
--         also gets the holder's grant, the time in ms for which it stays in the queue, '1' if the holder belongs to
--         another client, and '1' if it has found a waiter of an older release that expires much earlier
local held = redis.call('GET', KEYS[1])
if held then
  local space = string.find(held, ' ', 1, true)
  if string.sub(held, 1, space - 1) == ARGV[1] then
    -- Never shortened, because this may be a late copy of a request whose lock has a lease since.
    if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then
      redis.call('PEXPIRE', KEYS[1], ARGV[2])
    end
    return {1, string.match(held, '%d+', space)}
  end
  local left = tostring(redis.call('PTTL', KEYS[1]))
  local stay = tonumber(ARGV[4])
  if stay == 0 then
    return {0, left}
  end
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local differ = redis.call('ZCOUNT', KEYS[3], '-inf', '+inf') ~= redis.call('ZCOUNT', KEYS[4], '-inf', '+inf')
  local older = differ and adopt(KEYS[3], KEYS[4], time)
  local expiry = ARGV[3] == '1' and redis.call('ZSCORE', KEYS[3], ARGV[1])
  if not expiry or expiry - now < stay / 2 or expiry - now > stay then
    expiry = now + stay
    redis.call('ZADD', KEYS[3], string.format('%.0f', expiry), ARGV[1])
    redis.call('ZADD', KEYS[4], 'NX', string.format('%.0f', time[1] * 1000000 + time[2]), ARGV[1])
  end
  -- Never shortened, because another waiter's TTL may be longer. Set to twice the TTL, so that few requests extend them.
  for key = 3, 4 do
    if redis.call('PTTL', KEYS[key]) < stay then
      redis.call('PEXPIRE', KEYS[key], 2 * stay)
    end
  end
  local client = string.match(ARGV[1], '^[^:]+:')
  local is_others = string.find(held, client, 1, true) and '0' or '1'
  local is_outrun = older and older - now < stay / 2 and '1' or '0'
  return {0, left, string.match(held, '^%S+ (%d+)'), string.format('%.0f', expiry - now), is_others, is_outrun}
end

local grant = next_grant(redis.call('TIME'), KEYS[2])
redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. grant, 'PX', ARGV[2])
if ARGV[3] == '1' then
  leave(KEYS[3], KEYS[4], ARGV[1])
end
return {1, grant}
