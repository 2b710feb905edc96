-- Reads records of worker numbers, the server's clock, its uptime, and the random id of its present run.
-- KEYS[1]  the hash of a tag: number -> "OWNER RESERVED_UNTIL"
-- ARGV     the worker numbers to read; none for all
-- Returns {clock in ms, uptime in s, run, number, record, number, record, ...}.
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local info = redis.call('INFO', 'server')
local uptime = string.match(info, 'uptime_in_seconds:(%d+)') or '0'
local run = string.match(info, 'run_id:(%w+)') or ''
local reply = {string.format('%d', now), uptime, run}
if #ARGV == 0 then
  for _, value in ipairs(redis.call('HGETALL', KEYS[1])) do
    reply[#reply + 1] = value
  end
else
  for _, number in ipairs(ARGV) do
    local record = redis.call('HGET', KEYS[1], number)
    if record then
      reply[#reply + 1] = number
      reply[#reply + 1] = record
    end
  end
end
return reply
