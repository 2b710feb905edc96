-- Reads records of worker numbers, the server's clock, its uptime, and the random id of its present run.
-- KEYS[1]  the hash of a tag: number -> "OWNER RESERVED_UNTIL"
-- KEYS[2]  a hash beside it: number -> the replication id with which the record was written
-- ARGV     the worker numbers to read; none for all
-- Returns {clock in ms, uptime in s, run, replication id}, and then three values for each record: its number, the
-- record, and the replication id with which it was written, or ''.
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local info = redis.call('INFO', 'server')
local uptime = string.match(info, 'uptime_in_seconds:(%d+)') or '0'
local run = string.match(info, 'run_id:(%w+)') or ''
local reply = {string.format('%d', now), uptime, run, history}
local function add(number, record)
  reply[#reply + 1] = number
  reply[#reply + 1] = record
  reply[#reply + 1] = redis.call('HGET', KEYS[2], number) or ''
end
if #ARGV == 0 then
  local all = redis.call('HGETALL', KEYS[1])
  for i = 1, #all, 2 do
    add(all[i], all[i + 1])
  end
else
  for _, number in ipairs(ARGV) do
    local record = redis.call('HGET', KEYS[1], number)
    if record then
      add(number, record)
    end
  end
end
return reply
