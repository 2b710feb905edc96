-- Reports the server's memory settings.
-- Returns {settings}, or {'', error} if this user may not run INFO, or not inside scripts.
local memory = redis.pcall('INFO', 'memory')
if type(memory) ~= 'string' then
  return {'', memory.err}
end
return {memory}
