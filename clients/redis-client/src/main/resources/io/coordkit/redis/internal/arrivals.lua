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

-- Adds a waiter, or keeps it, for 'stay' ms. 'may_wait' is false if it is certainly new. Returns the ms until it counts as
-- dead, and whether it is outrun: older releases serve waiters by expiry, and a new one of theirs expires much earlier.
local function enqueue(queue, arrivals, waiter, stay, may_wait, time)
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local soon = string.format('%.0f', now + stay / 2)
  -- An older release may have removed as many waiters as it has added. That matters only if one of them expires soon.
  local differ = redis.call('ZCOUNT', queue, '-inf', '+inf') ~= redis.call('ZCOUNT', arrivals, '-inf', '+inf')
      or redis.call('ZCOUNT', queue, '-inf', soon) > 0
          and not redis.call('ZSCORE', arrivals, redis.call('ZRANGE', queue, 0, 0)[1])
  local older = differ and adopt(queue, arrivals, time)
  local expiry = may_wait and redis.call('ZSCORE', queue, waiter)
  if not expiry or expiry - now < stay / 2 or expiry - now > stay then
    expiry = now + stay
    redis.call('ZADD', queue, string.format('%.0f', expiry), waiter)
    redis.call('ZADD', arrivals, 'NX', string.format('%s%06d', time[1], time[2]), waiter)
  end
  -- Never shortened, because another waiter's TTL may be longer. Set to twice the TTL, so that few requests extend them.
  if redis.call('PTTL', queue) < stay then
    redis.call('PEXPIRE', queue, 2 * stay)
    redis.call('PEXPIRE', arrivals, 2 * stay)
  end
  return expiry - now, older and older - now < stay / 2
end

-- Returns whether the waiter was in the queue.
local function leave(queue, arrivals, waiter)
  local waited = redis.call('ZREM', queue, waiter) == 1
  if waited then
    redis.call('ZREM', arrivals, waiter)
  end
  return waited
end

-- Reverses take_first. A set that had become empty expires with this waiter.
local function put_back(queue, arrivals, waiter, expiry, arrival)
  for key, score in pairs({[queue] = expiry, [arrivals] = arrival}) do
    redis.call('ZADD', key, score, waiter)
    if redis.call('PTTL', key) < 0 then
      redis.call('PEXPIREAT', key, expiry)
    end
  end
end

-- Removes the waiter that has arrived first. Returns it with its scores in 'queue' and 'arrivals', or nil if none waits.
local function take_first(queue, arrivals)
  local soonest = redis.call('ZPOPMIN', queue)
  if #soonest == 0 or queue == arrivals then
    return soonest[1], soonest[2], soonest[2]
  end
  local first = redis.call('ZPOPMIN', arrivals)
  if first[1] == soonest[1] then -- as usual if all have the same TTL
    return first[1], soonest[2], first[2]
  end
  -- If this was the only waiter, the set has lost its TTL. But it is then emptied again below.
  redis.call('ZADD', queue, soonest[2], soonest[1])
  local expiry = first[1] and redis.call('ZSCORE', queue, first[1])
  if not expiry then
    adopt(queue, arrivals, redis.call('TIME'))
    first = redis.call('ZPOPMIN', arrivals)
    expiry = redis.call('ZSCORE', queue, first[1])
  end
  redis.call('ZREM', queue, first[1])
  return first[1], expiry, first[2]
end

