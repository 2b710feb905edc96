-- Accepts a lock holder unless a newer holder has already used the key. Then stores its mark and can write the key.
-- KEYS  1 guarded key, 2 its fence, 3 the mark and number of the last write of the calling process
-- ARGV  1 the holder's mark (era and token), 2 the value to write, 3 the number of this write; both absent to write
--       nothing
-- Returns {1} if the holder was accepted, {0, its mark} if a newer holder has used the key

local seen = redis.call('GET', KEYS[2])
if seen and seen > ARGV[1] then
  return {0, seen}
end
redis.call('SET', KEYS[2], ARGV[1])
if ARGV[2] then
  -- A write that is not newer is a copy, or another thread's write has overtaken it. It counts as overwritten.
  local write = ARGV[1] .. ARGV[3]
  if write > (redis.call('GET', KEYS[3]) or '') then
    redis.call('SET', KEYS[3], write, 'EX', 1200) -- Linux gives up on a packet after about 15 minutes
    redis.call('SET', KEYS[1], ARGV[2])
  end
end
return {1}
