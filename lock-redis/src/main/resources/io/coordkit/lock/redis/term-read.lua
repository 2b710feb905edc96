-- Returns {the term of this primary, its age in ms}.
local now = millis(redis.call('TIME'))
local term = current_term(now, true)
-- This changes nothing. But a server that has become a replica refuses it, and the client then looks for the primary.
redis.call('SET', marker, '', 'NX')
return {term, age(term, now)}
