-- This file is put before the text of each script whose result replicas must acknowledge.

-- WAIT waits only for the writes of its own connection. A script may report a lock that an earlier call has written, so
-- this writes a TTL again without changing it. If no key exists, the script can report a lock only by writing it.
for _, key in ipairs(KEYS) do
  local left = redis.call('PTTL', key)
  if left > 0 then
    redis.call('PEXPIRE', key, string.format('%.0f', left))
    break
  end
end

