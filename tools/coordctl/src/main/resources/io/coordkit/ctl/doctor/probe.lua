-- Tries the kinds of commands that Coordkit needs, and changes nothing: the key does not exist, and no client listens.
-- KEYS  1 an unused name with Coordkit's prefix
-- Returns the error of reading, writing, TIME, INFO and PUBLISH, each empty if the command has worked.
local function try(...)
  local reply = redis.pcall(...)
  return type(reply) == 'table' and reply.err or ''
end
return {try('GET', KEYS[1]), try('PEXPIRE', KEYS[1], 1), try('TIME'), try('INFO', 'server'), try('PUBLISH', KEYS[1], '')}
