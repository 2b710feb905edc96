-- Renews mutexes of one bucket, and reclaims those that a restart or failover has lost. A lease keeps its time.
-- KEYS  the locks
-- ARGV  1 TTL in ms, then for each lock the holder ('CANDIDATE GRANT')
-- Returns for each lock 1 if it was renewed, 0 if its key does not exist, 2 if it has another holder or grant, or a
--         text with the reason if it was released by force; then the term and its age
local answers = {}
for i, key in ipairs(KEYS) do
  local holder = ARGV[i + 1]
  local held = redis.call('GET', key)
  local revoked, stored, rest = string.match(held or '', '^(!?)(%S+ %d+) ?(.*)$')
  if stored == holder and revoked == '!' then
    answers[i] = string.match(rest, '^#%d+ (.*)$') or rest
  elseif stored == holder then
    if rest == '' then
      redis.call('PEXPIRE', key, ARGV[1])
    end
    answers[i] = 1
  elseif may_reclaim and tonumber(string.match(stored or '0', '%d+$')) < tonumber(string.match(holder, '%d+$')) then
    redis.call('SET', key, holder, 'PX', ARGV[1]) -- a lower grant is that of a holder whose release was lost
    stay_above(string.match(holder, '%d+$'))
    answers[i] = 1
  else
    answers[i] = held and 2 or 0
  end
end
return with_term(answers)
