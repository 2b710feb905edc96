-- This file is put before the text of each script that grants or renews locks. It takes away the last key, the marker,
-- and the last argument, the term that the caller knows. RedisTerms explains terms, and RedisKeys the marker.
local marker, known = table.remove(KEYS), table.remove(ARGV)

-- INFO costs as much as the rest of a request. So a marker is trusted for this many ms after INFO has confirmed it. A
-- new primary has so young a marker only if it was promoted, and found by a client, within this time.
local TRUSTED = 20

local function millis(time)
  return time[1] * 1000 + math.floor(time[2] / 1000)
end

-- Returns what follows 'field:' in a section of INFO, or nil if the server does not tell.
local function info(section, field, pattern)
  local text = redis.pcall('INFO', section)
  local _, last = string.find(type(text) == 'string' and text or '', field .. ':', 1, true)
  return last and string.match(text, pattern, last + 1)
end

-- Returns the term that begins now, or nil if the stored one continues. 'run' is nil if the server does not tell it.
local function next_term(stored, run, now)
  local function is_mine(term)
    return run and string.sub(term, 1, #run) == run
  end
  local function begin(cause)
    return string.format('%s:%s:%.0f', run or '', cause, now)
  end
  if not stored and known == '' then
    return begin('new')
  elseif not stored and is_mine(known) then
    return known -- somebody has deleted the data on purpose, so nothing is reclaimed
  elseif not stored or (run and not is_mine(stored)) then
    return begin(info('stats', 'total_net_repl_input_bytes', '^[1-9]') and 'promoted' or 'restarted')
  end
  local since = string.match(stored, ':new:(%d+)$')
  if since and known ~= '' and known ~= stored and not is_mine(known) then
    return begin('restarted') .. ':' .. since -- a new client had found the empty server first
  end
  return nil
end

-- Returns the term of this primary, and begins it if this is the first call after a restart or failover.
local function current_term(now, only_reads)
  local checked, stored = string.match(redis.call('GET', marker) or '', '^(%d+) (.+)$')
  local since_check = stored == known and now - checked
  if since_check and since_check >= 0 and since_check < TRUSTED then
    return stored
  end
  local run = info('server', 'run_id', '^%x%x%x%x%x%x%x%x%x%x%x%x')
  local term = next_term(stored, run, now)
  if term then
    redis.call('DEL', marker) -- a Redis without free memory refuses SET only as the first write of a script
    redis.call('SET', marker, string.format('%.0f %s', now, term))
  elseif run and not only_reads then
    redis.pcall('SET', marker, string.format('%.0f %s', now, stored))
  end
  return term or stored
end

-- Returns the ms since a term has begun.
local function age(term, now)
  return math.max(0, now - string.match(term, '^%x*:%a+:(%d+)'))
end

