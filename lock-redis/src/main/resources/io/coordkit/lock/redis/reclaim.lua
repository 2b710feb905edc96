-- This file follows term.lua, and is put before the text of each script that renews locks. The known term is the one in
-- which Redis last had these locks. The file takes away one more key, the highest grant of the bucket, and one more
-- argument, the grace period in ms.
local high_water, grace = table.remove(KEYS), table.remove(ARGV)
local now = millis(redis.call('TIME'))
local term = current_term(now)

-- Whether a lock of an earlier term may be written again. After the grace period, it may only if this primary has
-- granted nothing in the bucket. Otherwise another client may have had the lock in the meantime.
local may_reclaim = false
if term ~= known then
  local cause, began, granting_since = string.match(term, '^%x*:(%a+):(%d+):?(%d*)$')
  local opens = tonumber(granting_since) or began + grace
  may_reclaim = cause ~= 'new' and (now < opens or tonumber(redis.call('GET', high_water) or 0) < opens * 1000)
end

-- Keeps later grants above one that was reclaimed.
local function stay_above(grant)
  if tonumber(redis.call('GET', high_water) or 0) < tonumber(grant) then
    redis.call('SET', high_water, grant)
  end
end

local function with_term(answers)
  answers[#answers + 1] = term
  answers[#answers + 1] = age(term, now)
  return answers
end

