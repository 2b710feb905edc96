-- Sets how long a mutex stays with its holder. The holder numbers these calls, and the lock's value has the number of
-- the latest one. So a call that arrives late or twice changes nothing. A poll has the number 0, and only reads.
-- KEYS  1 lock
-- ARGV  1 the holder ('CANDIDATE GRANT'), 2 number of this call, 3 time in ms
-- Returns {1} if this holder has the lock, {0} if its key does not exist, {2} if it has another holder or grant, or
--         {reason} if it was released by force
local held = redis.call('GET', KEYS[1])
if not held then
  return {0}
end
local revoked, holder, rest = string.match(held, '^(!?)(%S+ %d+) ?(.*)$')
if holder ~= ARGV[1] then
  return {2}
end
if revoked == '!' then
  return {string.match(rest, '^#%d+ (.*)$') or rest}
end
if tonumber(ARGV[2]) > tonumber(string.match(rest, '%d+') or 0) then
  -- A Redis without free memory refuses SET only if it is the first write of a script. So PEXPIRE comes first.
  redis.call('PEXPIRE', KEYS[1], ARGV[3])
  redis.call('SET', KEYS[1], holder .. ' #' .. ARGV[2], 'PX', ARGV[3])
end
return {1}
