-- Votes for a candidate (a lock request) and the value that it proposes. The lock must be free, and the value must be
-- higher than all values of the bucket that this node has voted for. If the lock is not free, the candidate is queued.
-- KEYS  1 marker, 2 lock, 3 highest value of the bucket, 4 queue, 5 arrivals
-- ARGV  1 max TTL in ms, 2 number of nodes, 3 candidate, 4 proposed value, 5 TTL in ms, 6 '1' if the candidate
--       leaves a free lock to an earlier waiter
-- Returns {1} if the node has voted for the candidate, {0, vote, ms after which to ask again} if the lock is
--         busy, {2, highest value} if the proposed value is too low, or a refusal if the node must not vote
local refused = refusal()
if refused then
  return refused
end
local held = redis.call('GET', KEYS[2])
local vote = held and string.match(held, '^%S+ %d+') -- without the number of a lease, which differs between nodes
if vote == ARGV[3] .. ' ' .. ARGV[4] then -- a repeated call
  -- Never shortened, because this may be a late copy of a request whose lock has a lease since.
  if redis.call('PTTL', KEYS[2]) < tonumber(ARGV[5]) then
    redis.call('PEXPIRE', KEYS[2], ARGV[5])
  end
  return {1}
end
if held and string.sub(held, 1, string.len(ARGV[3]) + 1) ~= ARGV[3] .. ' ' or not held and ARGV[6] == '1' then
  local left = held and redis.call('PTTL', KEYS[2]) or 100 -- if the earlier waiter leaves, the candidate soon asks again
  enqueue(KEYS[4], KEYS[5], ARGV[3], tonumber(ARGV[5]), false, redis.call('TIME'))
  return {0, vote or held or 'an earlier waiter', tostring(left)}
end

local mark = redis.call('GET', KEYS[3])
if mark and tonumber(mark) >= tonumber(ARGV[4]) then
  return {2, mark}
end
redis.call('SET', KEYS[3], ARGV[4])
redis.call('SET', KEYS[2], ARGV[3] .. ' ' .. ARGV[4], 'PX', ARGV[5])
leave(KEYS[4], KEYS[5], ARGV[3])
return {1}
