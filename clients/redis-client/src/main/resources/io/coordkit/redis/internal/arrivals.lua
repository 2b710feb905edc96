-- This file is put before the text of each script that changes the waiters of a mutex. The sorted set 'queue' lists them
-- by the time after which each counts as dead. That is usually their order of arrival. Before the two orders can differ,
-- all waiters are also put into the sorted set 'arrivals'. Its waiters come first, and the others follow by expiry.
--
-- Only 'queue' says who waits. Stored 'arrivals' may list others too: releases 1 to 7 do not update it, nor does release
-- 8 if its user may not use that key.

-- Makes 'arrivals' list the same waiters as 'queue'. Those that it lacks count as having arrived just before 'time', the
-- reply of TIME.
local function adopt(queue, arrivals, time)
  local waiters = redis.call('ZRANGE', queue, 0, -1)
  local lacks = {}
  for _, waiter in ipairs(waiters) do
    lacks[waiter] = true
  end
  for _, waiter in ipairs(redis.call('ZRANGE', arrivals, 0, -1)) do
    if not lacks[waiter] then
      redis.call('ZREM', arrivals, waiter)
    end
    lacks[waiter] = nil
  end
  local arrival = time[1] * 1000000 + time[2]
  for i = #waiters, 1, -1 do
    if lacks[waiters[i]] then
      arrival = arrival - 1
      redis.call('ZADD', arrivals, string.format('%.0f', arrival), waiters[i])
    end
  end
end

-- Adds a waiter, or keeps it, for 'stay' ms. 'is_usual' says that it is certainly new, and has seen no shorter lease.
-- Returns the ms until it counts as dead.
local function enqueue(queue, arrivals, waiter, stay, is_usual, time)
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local expiry = now + stay
  local score = string.format('%.0f', expiry)
  local is_last = is_usual and redis.call('ZCOUNT', queue, '(' .. score, '+inf') == 0
  if not is_last and redis.call('ZCOUNT', queue, '-inf', '+inf') ~= redis.call('ZCOUNT', arrivals, '-inf', '+inf') then
    adopt(queue, arrivals, time)
  end
  local known = not is_usual and tonumber(redis.call('ZSCORE', queue, waiter))
  if known and known - now >= stay / 2 and known - now <= stay then
    expiry = known
  else
    redis.call('ZADD', queue, score, waiter)
  end
  -- Never shortened, because another waiter's TTL may be longer. Set to twice the TTL, so that few requests extend it.
  local ttl = redis.call('PTTL', queue)
  if ttl < stay then
    ttl = 2 * stay
    redis.call('PEXPIRE', queue, ttl)
  end
  if not is_last then
    redis.call('ZADD', arrivals, 'NX', string.format('%s%06d', time[1], time[2]), waiter)
    redis.call('PEXPIRE', arrivals, ttl)
  end
  return expiry - now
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
  for key, score in pairs(arrival and {[queue] = expiry, [arrivals] = arrival} or {[queue] = expiry}) do
    redis.call('ZADD', key, score, waiter)
    if redis.call('PTTL', key) < 0 then
      redis.call('PEXPIREAT', key, expiry)
    end
  end
end

-- Removes the waiter that has arrived first. Returns it with its scores in 'queue' and 'arrivals', or nil if none waits.
local function take_first(queue, arrivals)
  local first = redis.call('ZPOPMIN', arrivals)
  while first[1] do
    local expiry = redis.call('ZSCORE', queue, first[1])
    if expiry then
      redis.call('ZREM', queue, first[1])
      return first[1], expiry, first[2]
    end
    first = redis.call('ZPOPMIN', arrivals)
  end
  return unpack(redis.call('ZPOPMIN', queue))
end

