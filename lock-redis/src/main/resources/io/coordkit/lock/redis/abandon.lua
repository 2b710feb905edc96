-- Ends lock requests, called candidates. Releases each candidate's lock, or removes the candidate from the queue. If
-- the lock is then free, gives it to the next waiter or wakes that waiter. All locks must be in the same bucket.
-- KEYS  for each candidate: its lock and the lock's queue; then the highest grant of the bucket
-- ARGV  1 prefix of the clients' channels, 2 how many waiters may be skipped because they are dead, then for each
--       candidate: its id, '1' if it may be in the queue, and '1' if it knew that it had the lock
-- Returns for each candidate 1 if it held the lock, else 0. An error text follows if this user may not publish
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local refusal

-- Gives the lock to the first waiter if 'gives' is true. The waiter gets it until its entry in the queue would have
-- expired, which is the time that the waiter knows. Otherwise wakes a waiter, which then requests the lock. A waiter is
-- dead and is skipped if its entry has expired, or if its channel has no listener. But the listener may be connected to
-- a replica. So after the first waiter without a listener, the lock is not given to others, and they are only woken.
-- Returns true if the lock was given.
local function pass_on(lock, queue, gives)
  local turn = 1
  while turn <= tonumber(ARGV[2]) do
    local head = redis.call('ZPOPMIN', queue)
    if #head == 0 then
      return false
    end
    local waiter, expiry = head[1], tonumber(head[2])
    -- A grant is published only if the waiter listens on this server. After a failover, it may still listen on another
    -- one. PUBLISH would not count it, but it would receive the grant of a lock that it was never given.
    if gives and expiry >= now then
      gives = (redis.pcall('PUBSUB', 'NUMSUB', ARGV[1] .. string.match(waiter, '^[^:]+'))[2] or 0) > 0
    end
    if expiry >= now then
      local channel = ARGV[1] .. string.match(waiter, '^[^:]+')
      local value = gives and turn == 1 and waiter .. ' ' .. next_grant(time, KEYS[#KEYS])
      local listeners = redis.pcall('PUBLISH', channel, value or waiter) -- sent when the script has ended
      if type(listeners) ~= 'number' then -- the waiter keeps its position, and finds the free lock when it asks again
        refusal = listeners.err
        redis.call('ZADD', queue, head[2], waiter)
        if redis.call('PTTL', queue) < 0 then
          redis.call('PEXPIREAT', queue, head[2])
        end
        return false
      end
      if listeners > 0 then
        if value then
          redis.call('SET', lock, value, 'PX', string.format('%.0f', math.max(1, expiry - now)))
        end
        return value ~= false
      end
      turn = turn + 1
    end
  end
  return false
end

local released = {}
for i = 1, (#KEYS - 1) / 2 do
  local lock, queue = KEYS[2 * i - 1], KEYS[2 * i]
  local candidate, may_queue, knew = ARGV[3 * i], ARGV[3 * i + 1], ARGV[3 * i + 2]
  released[i] = 0
  local held = redis.call('GET', lock)
  local revoked = held and string.sub(held, 1, 1) == '!'
  local from = revoked and 2 or 1
  if held and string.sub(held, from, string.len(candidate) + from) == candidate .. ' ' then
    released[i] = 1
  end
  if may_queue == '1' then
    redis.call('ZREM', queue, candidate)
  end
  -- If a candidate ends without having known that it had the lock, the next one is only woken. It may be ending too,
  -- and the lock would then be given from one to the next, although none of them uses it.
  if (not held or released[i] == 1) and not pass_on(lock, queue, released[i] == 1 and knew == '1') and held then
    redis.call('DEL', lock)
  end
end
released[#released + 1] = refusal
return released
