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

local function leave(queue, arrivals, waiter)
  redis.call('ZREM', queue, waiter)
  redis.call('ZREM', arrivals, waiter)
end

-- Returns the waiter that has arrived first, and its expiry. The queue must not be empty.
local function first_waiter(queue, arrivals, time)
  local waiter = redis.call('ZRANGE', arrivals, 0, 0)[1]
  local expiry = waiter and redis.call('ZSCORE', queue, waiter)
  if expiry then
    return waiter, tonumber(expiry)
  end
  adopt(queue, arrivals, time)
  waiter = redis.call('ZRANGE', arrivals, 0, 0)[1]
  return waiter, tonumber(redis.call('ZSCORE', queue, waiter))
end

