-- This file is put before the text of each script that grants locks.

-- Returns a new grant as text. A grant is the number for a fencing token, and is higher than all earlier grants of the
-- bucket. 'time' is the reply of TIME, and 'high_water' is the key with the highest grant so far. The clock keeps
-- grants rising after a restart without data. The stored grant keeps them rising after the clock was set back.
local function next_grant(time, high_water)
  local grant = time[1] .. string.sub('00000' .. time[2], -6)
  local mark = redis.call('GET', high_water)
  -- Compared as texts, because turning them into numbers takes as long as a command.
  if mark and (#mark > #grant or (#mark == #grant and mark >= grant)) then
    grant = string.format('%.0f', tonumber(mark) + 1)
  end
  redis.call('SET', high_water, grant)
  return grant
end

