-- Requests a mutex for a candidate (a lock request). If the lock is free, the candidate gets it. If the candidate
-- already has it, the script returns the same grant again. If another one has it, a candidate that waits is put into
-- the queue.
-- KEYS  1 lock, 2 highest grant of the bucket, 3 queue, 4 arrivals
-- ARGV  1 candidate, 2 TTL in ms, 3 '1' if the candidate may be in the queue, 4 how long it waits in ms before it
--       counts as dead, or 0 if it does not wait
-- Returns {1, grant} if the candidate has the lock, else {0, remaining TTL of the holder in ms}. A candidate that waits
--         also gets the holder's grant, the time in ms for which it stays in the queue, and 1 if the holder belongs
--         to another client. If the caller does not know the term, nothing happens, and the reply is {-1, term, its age}
local time = redis.call('TIME')
local now = millis(time)
local term = current_term(now)
if term ~= known then
  return {-1, term, age(term, now)}
end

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
  local left = redis.call('PTTL', KEYS[1])
  local stay = tonumber(ARGV[4])
  if stay == 0 then
    return {0, left}
  end
  local is_usual = ARGV[3] ~= '1' and left >= stay / 2
  local queued = enqueue(KEYS[3], KEYS[4], ARGV[1], stay, is_usual, time)
  local client = string.match(ARGV[1], '^[^:]+:')
  local is_others = string.find(held, client, 1, true) and 0 or 1
  return {0, left, string.match(held, '^%S+ (%d+)'), queued, is_others}
end

local grant = next_grant(time, KEYS[2])
redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. grant, 'PX', ARGV[2])
if ARGV[3] == '1' then
  leave(KEYS[3], KEYS[4], ARGV[1])
end
return {1, grant}
