-- Sets how long this node keeps its vote for the holder of a lease. The holder numbers these calls, and the vote has the
-- number of the latest one. So a call that arrives late or twice changes nothing. This script never votes.
-- A poll has the number 0. It only asks for the vote, whatever number that has.
-- KEYS  1 marker, 2 lock
-- ARGV  1 max TTL in ms, 2 number of nodes, 3 the vote ('ID VALUE'), 4 number of this call, 5 time in ms
-- Returns the same as renew.lua for one holder. A vote with a higher number than this call counts as missing
local refused = refusal()
if refused then
  return refused
end
local held = redis.call('GET', KEYS[2])
if not held then
  return {1, 0}
end
local revoked, vote, rest = string.match(held, '^(!?)(%S+ %d+) ?(.*)$')
if vote ~= ARGV[3] then
  return {1, 2}
end
if revoked == '!' then
  return {1, string.match(rest, '^#%d+ (.*)$') or rest}
end
local number, latest = tonumber(ARGV[4]), tonumber(string.match(rest, '%d+') or 0)
if number > latest then
  -- A Redis without free memory refuses SET only if it is the first write of a script. So PEXPIRE comes first.
  redis.call('PEXPIRE', KEYS[2], ARGV[5])
  redis.call('SET', KEYS[2], vote .. ' #' .. ARGV[4], 'PX', ARGV[5])
end
return {1, (number == 0 or number >= latest) and 1 or 0}
