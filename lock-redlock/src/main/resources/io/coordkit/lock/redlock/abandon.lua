-- Removes this node's vote for a candidate (a lock request), whatever the value of the vote. Also removes the candidate
-- from the queue. Wakes the next waiter if this has freed the lock. Also wakes it if the lock was free and the
-- candidate was no longer in the queue: the candidate had probably been woken, and another waiter must be woken
-- instead.
-- KEYS  1 lock, 2 queue, 3 arrivals
-- ARGV  1 candidate, 2 prefix of the clients' channels, 3 how many waiters may be skipped because they are dead
-- Returns {1} if the node had voted for the candidate, else {0}. An error text follows if this user may not publish
local released = 0
local queued = leave(KEYS[2], KEYS[3], ARGV[1])
local held = redis.call('GET', KEYS[1])
local from = held and string.sub(held, 1, 1) == '!' and 2 or 1 -- a vote that was released by force begins with '!'
if held and string.sub(held, from, string.len(ARGV[1]) + from) == ARGV[1] .. ' ' then
  redis.call('DEL', KEYS[1])
  held = false
  released = 1
end
if held or (queued and released == 0) then
  return {released}
end

-- A waiter is dead and is skipped if its entry in the queue has expired, or if its channel has no listener.
local skipped = 0
while skipped < tonumber(ARGV[3]) do
  local waiter, expiry, arrival = take_first(KEYS[2], KEYS[3])
  if not waiter then
    break
  end
  local time, listeners = redis.call('TIME'), 0
  if tonumber(expiry) >= time[1] * 1000 + math.floor(time[2] / 1000) then
    listeners = redis.pcall('PUBLISH', ARGV[2] .. string.match(waiter, '^[^:]+'), waiter)
    skipped = skipped + 1
  end
  if type(listeners) ~= 'number' then -- the waiter keeps its position, and finds the free lock when it asks again
    put_back(KEYS[2], KEYS[3], waiter, expiry, arrival)
    return {released, listeners.err}
  end
  if listeners > 0 then
    break
  end
end
return {released}
