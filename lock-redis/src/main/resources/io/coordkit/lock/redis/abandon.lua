-- Ends lock requests, called candidates. Releases each candidate's lock, or removes the candidate from the queue. If
-- the lock is then free, gives it to the next waiter or wakes that waiter. All locks must be in the same bucket.
-- KEYS  for each candidate: its lock, the lock's queue and its arrivals; then the highest grant of the bucket
-- ARGV  1 prefix of the clients' channels, 2 how many waiters may be skipped because they are dead, then for each
--       candidate: its id, '1' if it may be in the queue, and '1' if it may give the lock to a waiter
-- Returns for each candidate 1 if it held the lock, else 0. An error text follows if this user may not publish
local refusal

-- Gives the lock to the oldest waiter if 'gives' is true. The waiter gets it until its entry in the queue would have
-- expired, which is the time that the waiter knows. Otherwise wakes a waiter, which then requests the lock. A waiter is
-- dead and is skipped if its entry has expired, or if its channel has no listener. But the listener may be connected to
-- a replica. So after the first waiter without a listener, the lock is not given to others, and they are only woken.
-- Returns true if the lock was given.
local function pass_on(lock, queue, arrivals, gives)
  if redis.pcall('PTTL', queue) == -2 then -- usually nobody waits, and take_first needs two commands to find that out
    return false
  end
  local turn = 1
  while turn <= tonumber(ARGV[2]) do
    -- A Redis without free memory refuses SET and ZADD only as the first write of a script. So this one comes first.
    local waiter, score, arrival = take_first(queue, arrivals)
    if not waiter then
      return false
    end
    local time = redis.call('TIME')
    local now, expiry = millis(time), tonumber(score)
    local value, listeners = false, 0
    if expiry >= now then
      local channel = ARGV[1] .. string.match(waiter, '^[^:]+')
      -- A grant is published only if the waiter listens on this server. After a failover, it may still listen on another
      -- one. PUBLISH would not count it, but it would receive the grant of a lock that it was never given.
      gives = gives and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0
      -- A new primary may lack a later holder of this lock, which has yet to reclaim it.
      gives = gives and current_term(now) == known
      value = gives and turn == 1 and waiter .. ' ' .. next_grant(time, KEYS[#KEYS])
      listeners = redis.pcall('PUBLISH', channel, value or waiter) -- sent when the script has ended
      turn = turn + 1
    end
    if type(listeners) ~= 'number' then -- the waiter keeps its position, and finds the free lock when it asks again
      refusal = listeners.err
      put_back(queue, arrivals, waiter, score, arrival)
      return false
    end
    if listeners > 0 then
      if value then
        redis.call('SET', lock, value, 'PX', string.format('%.0f', math.max(1, expiry - now)))
      end
      return value ~= false
    end
  end
  return false
end

local released = {}
for i = 1, (#KEYS - 1) / 3 do
  local lock, queue, arrivals = KEYS[3 * i - 2], KEYS[3 * i - 1], KEYS[3 * i]
  local candidate, may_queue, knew = ARGV[3 * i], ARGV[3 * i + 1], ARGV[3 * i + 2]
  released[i] = 0
  local held = redis.call('GET', lock)
  if held and string.match(held, '^!?(%S+) ') == candidate then
    released[i] = 1
  end
  if may_queue == '1' then
    leave(queue, arrivals, candidate)
  end
  -- If a candidate ends without having known that it had the lock, the next one is only woken. It may be ending too,
  -- and the lock would then be given from one to the next, although none of them uses it.
  local gives = released[i] == 1 and knew == '1'
  if (not held or released[i] == 1) and not pass_on(lock, queue, arrivals, gives) and held then
    redis.call('DEL', lock)
  end
end
released[#released + 1] = refusal
return released
