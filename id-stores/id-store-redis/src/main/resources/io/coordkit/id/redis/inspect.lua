-- Reports the server's identity and memory settings.
-- Returns {report}, or {'', error} if this user may not run INFO, or not inside scripts.
local report = redis.pcall('INFO')
if type(report) ~= 'string' then
  return {'', report.err}
end
return {report}
