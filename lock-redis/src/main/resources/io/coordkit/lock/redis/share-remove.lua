-- This file is put before the text of each script that removes entries from the queue of a read-write lock.
-- KEYS  the first five keys of share-request.lua

-- Removes an entry, and its reason if it was released by force. Returns 1 if it was in the queue, else 0. If the script
-- has several locks, 'first' is the number of keys before those of this lock.
local function remove(entry, first)
  first = first or 0
  local found = redis.call('ZREM', KEYS[first + 1], entry)
  for i = 2, 4 do
    redis.call('ZREM', KEYS[first + i], entry)
  end
  if string.sub(entry, 1, 1) == '!' then
    redis.call('HDEL', KEYS[first + 5], entry)
  end
  return found
end

