-- Reads the marker on the shard of another key. Returns {the run_id of that shard, or '' if it does not tell}.
-- KEYS  1 any key
redis.call('GET', marker)
return {info('server', 'run_id', '^%x+') or ''}
