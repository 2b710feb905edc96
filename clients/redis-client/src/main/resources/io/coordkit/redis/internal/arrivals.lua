-- This file is put before the text of each script that changes the waiters of a mutex. Two sorted sets list them: 'queue'
-- by the time after which each counts as dead, and 'arrivals' by their arrival. Only 'queue' says who waits, because the
-- scripts of releases 1 to 7 do not know 'arrivals'. A user who may not use 'arrivals' passes 'queue' in its place.

-- Makes 'arrivals' list the same waiters as 'queue'. Those that it lacks count as having arrived just before 'time', the
-- reply of TIME. Returns the earliest expiry among them, or nil if there are none.
local function adopt(queue, arrivals, time)
  local entries = redis.call('ZRANGE', queue, 0, -1, 'WITHSCORES')
  local lacks = {}
  for i = 1, #entries, 2 do
    lacks[entries[i]] = true
  end
  for _, waiter in ipairs(redis.call('ZRANGE', arrivals, 0, -1)) do
    if not lacks[waiter] then
      redis.call('ZREM', arrivals, waiter)
    end
    lacks[waiter] = nil
  end
  local arrival, earliest = time[1] * 1000000 + time[2], nil
  for i = #entries - 1, 1, -2 do
    if lacks[entries[i]] then
      arrival, earliest = arrival - 1, tonumber(entries[i + 1])
      redis.call('ZADD', arrivals, string.format('%.0f', arrival), entries[i])
    end
  end
  if earliest then
    redis.call('PEXPIRE', arrivals, math.max(1, redis.call('PTTL', queue)))
  end
  return earliest
end

-- Whether an older release has changed 'queue'. It may have removed as many waiters as it has added.
local function differ(queue, arrivals)
  local count = redis.call('ZCOUNT', queue, '-inf', '+inf')
  return count ~= redis.call('ZCOUNT', arrivals, '-inf', '+inf')
      or count > 0 and not redis.call('ZSCORE', arrivals, redis.call('ZRANGE', queue, 0, 0)[1])
end

-- Adds a waiter, or keeps it, for 'stay' ms. 'may_wait' is false if it is certainly new. Returns the ms until it counts as
-- dead, and whether it is outrun: older releases serve waiters by expiry, and a new one of theirs expires much earlier.
local function enqueue(queue, arrivals, waiter, stay, may_wait, time)
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local older = differ(queue, arrivals) and adopt(queue, arrivals, time)
  local expiry = may_wait and redis.call('ZSCORE', queue, waiter)
  if not expiry or expiry - now < stay / 2 or expiry - now > stay then
    expiry = now + stay
    redis.call('ZADD', queue, string.format('%.0f', expiry), waiter)
    redis.call('ZADD', arrivals, 'NX', string.format('%.0f', time[1] * 1000000 + time[2]), waiter)
  end
  -- Never shortened, because another waiter's TTL may be longer. Set to twice the TTL, so that few requests extend them.
  for _, key in ipairs({queue, arrivals}) do
    if redis.call('PTTL', key) < stay then
      redis.call('PEXPIRE', key, 2 * stay)
    end
  end
  return expiry - now, older and older - now < stay / 2
end

local function leave(queue, arrivals, waiter)
  redis.call('ZREM', queue, waiter)
  redis.call('ZREM', arrivals, waiter)
end

-- Returns the waiter that has arrived first, and its expiry. The queue must not be empty.
local function first_waiter(queue, arrivals, time)
  -- A Redis without free memory refuses SET and ZADD only as the first write of a script. This one is harmless.
  redis.call('ZREM', queue, '')
  local waiter = redis.call('ZRANGE', arrivals, 0, 0)[1]
  local expiry = waiter and redis.call('ZSCORE', queue, waiter)
  if expiry then
    return waiter, tonumber(expiry)
  end
  adopt(queue, arrivals, time)
  waiter = redis.call('ZRANGE', arrivals, 0, 0)[1]
  return waiter, tonumber(redis.call('ZSCORE', queue, waiter))
end

