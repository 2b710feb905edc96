-- Tries commands, to find out which of them this user may run inside scripts.
-- KEYS  1 the key for all commands
-- ARGV  the calls. Spaces separate the words of a call, and the word KEY stands for the key
-- Returns the error text of each call, which is empty if the call has worked
local errors = {}
for i, call in ipairs(ARGV) do
  local words = {}
  for word in string.gmatch(call, '%S+') do
    words[#words + 1] = word == 'KEY' and KEYS[1] or word
  end
  local reply = redis.pcall(unpack(words))
  errors[i] = type(reply) == 'table' and reply.err or ''
end
return errors
