/**
 * The Lua code that runs before the globals are locked. It keeps the compiled scripts, and adds or replaces the parts of
 * Redis' API in which lua-redis-wasm differs from Redis 7.
 *
 * Each request is a call of `__orrery()`, with the operation and its subject at the end of ARGV. The result is a flat
 * list in prefix order: a string stands for itself, `false` for null, and a number is a `Tag`, followed by its fields.
 */

export const Tag = {
  integer: 0,
  array: 1,
  map: 2,
  set: 3,
  status: 4,
  error: 5,
  double: 6,
  bigNumber: 7,
  verbatim: 8,
  boolean: 9,
  /** An error that ended the script: whether it was a table, its text and its place. */
  thrown: 10,
} as const;

/** The levels of the package's `redis.log` that the prelude uses to notify the host. Lower ones are real log levels. */
export const Notice = { resp: 10, replication: 11, missing: 12 } as const;

const API = `
local type, error, rawget, select, next, tostring, tonumber, protected, xpcall, loadstring =
  type, error, rawget, select, next, tostring, tonumber, pcall, xpcall, loadstring
local notify, sha1, floor, remove = redis.log, redis.sha1hex, math.floor, table.remove
local function fail(text) error({err = 'ERR ' .. text}) end
local function plain(problem)
  if type(problem) ~= 'string' then return problem end
  return (problem:gsub('__RLUA_E__:global%-read:(.*)', "Script attempted to access nonexistent global variable '%1'"))
end
local function caught(ok, ...)
  if ok then return true, ... end
  local problem = ...
  return false, type(problem) == 'table' and type(problem.err) == 'string' and problem.err or plain(problem)
end
function pcall(...) return caught(protected(...)) end
for _, name in ipairs({'getfenv', 'setfenv', 'newproxy'}) do
  _G[name] = function() notify(${Notice.missing}, name) fail(name .. ' is not available') end
end
local function isText(...) return select('#', ...) == 1 and type((...)) == 'string' end
local misused = 'ERR wrong number or type of arguments'
function redis.status_reply(...) return isText(...) and {ok = (...)} or {err = misused} end
function redis.error_reply(...)
  if not isText(...) then return {err = misused} end
  local text = (...):gsub('^%-', '')
  local code, rest = text:match('^([^ ]*) (.*)$')
  return {err = (code or 'ERR') .. ' ' .. (rest or text):match('^[\\r\\n]*(.-)[\\r\\n]*$')}
end
function redis.sha1hex(...)
  if select('#', ...) ~= 1 then fail('wrong number of arguments') end
  local text = ...
  return sha1((type(text) == 'string' or type(text) == 'number') and text or '')
end
function redis.log(level, ...)
  if select('#', ...) == 0 then fail('redis.log() requires two arguments or more.') end
  level = tonumber(level) or fail('First argument must be a number (log level).')
  if level < 0 or level >= 4 then fail('Invalid debug level.') end
  local words = {}
  for i = 1, select('#', ...) do
    local word = select(i, ...)
    if type(word) == 'string' or type(word) == 'number' then words[#words + 1] = word end
  end
  notify(floor(level), table.concat(words, ' '))
end
function redis.setresp(...)
  if select('#', ...) ~= 1 then fail('redis.setresp() requires one argument.') end
  local version = tonumber((...))
  if version ~= 2 and version ~= 3 then fail('RESP version must be 2 or 3.') end
  notify(${Notice.resp}, version)
end
function redis.set_repl(...)
  if select('#', ...) ~= 1 then fail('redis.set_repl() requires two arguments.') end
  local flags = floor(tonumber((...)) or 0)
  if flags < 0 or flags > 3 then
    fail('Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.')
  end
  notify(${Notice.replication}, flags)
end
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = ARGV[2], tonumber(ARGV[3])
function redis.replicate_commands() return true end
function redis.breakpoint() return false end
function redis.debug() end
function redis.acl_check_cmd() notify(${Notice.missing}, 'redis.acl_check_cmd') return true end
`;

/** Redis' own `lrand48`, with its 48 bits in two halves so that all products are exact. */
const RANDOM = `
local high, low = 0x1234AB, 0xCD330E
local function whole(value, place, name)
  local number = tonumber(value)
  if number then return (math.modf(number)) end
  error(("bad argument #%d to '%s' (number expected, got %s)"):format(place, name, type(value)), 3)
end
function math.randomseed(seed)
  seed = whole(seed, 1, 'randomseed') % 2^32
  high, low = floor(seed / 256), seed % 256 * 65536 + 0x330E
end
function math.random(...)
  local product = low * 0xECE66D + 11
  high, low = (high * 0xECE66D + low * 0x5DE + floor(product / 2^24)) % 2^24, product % 2^24
  local share, count, from, to = (high * 128 + floor(low / 2^17)) % 0x7FFFFFFF / 0x7FFFFFFF, select('#', ...), ...
  if count == 0 then return share end
  if count > 2 then error('wrong number of arguments', 2) end
  from = whole(from, 1, 'random')
  if count == 1 then from, to = 1, from else to = whole(to, 2, 'random') end
  if from > to then error(("bad argument #%d to 'random' (interval is empty)"):format(count), 2) end
  return floor(share * (to - from + 1)) + from
end
`;

const REPLIES = `
local out, size
local function put(a, b) out[size + 1], out[size + 2], size = a, b, size + 2 end
local function field(value, name, kind)
  value = rawget(value, name)
  return type(value) == kind and value
end
local function add(value, depth)
  local kind = type(value)
  if kind == 'number' then return put(${Tag.integer}, value > -2^63 and value < 2^63 and value or -2^63) end
  if kind == 'boolean' then return put(${Tag.boolean}, value and 1 or 0) end
  if kind ~= 'table' then size = size + 1 out[size] = kind == 'string' and value return end
  if depth > 1000 then return put(${Tag.error}, 'ERR reached lua stack limit') end
  if field(value, 'err', 'string') then return put(${Tag.error}, value.err) end
  if field(value, 'ok', 'string') then return put(${Tag.status}, value.ok) end
  if field(value, 'double', 'number') then return put(${Tag.double}, ('%.17g'):format(value.double)) end
  if field(value, 'big_number', 'string') then return put(${Tag.bigNumber}, value.big_number) end
  local text = field(value, 'verbatim_string', 'table')
  if text and field(text, 'format', 'string') and field(text, 'string', 'string') then
    put(${Tag.verbatim}, text.format)
    return add(text.string)
  end
  local map = field(value, 'map', 'table')
  local members, count = map or field(value, 'set', 'table'), 0
  put(map and ${Tag.map} or members and ${Tag.set} or ${Tag.array}, 0)
  local place = size
  if members then
    for key, item in next, members do
      add(key, depth + 1)
      if map then add(item, depth + 1) end
      count = count + (map and 2 or 1)
    end
  else
    while rawget(value, count + 1) ~= nil do count = count + 1 add(value[count], depth + 1) end
  end
  out[place] = count
end
local function locate(problem)
  local isTable, place = type(problem) == 'table'
  for level = 3, 8 do
    place = select(2, protected(error, '', level)):match('^(user_%l+:%d+): $')
    if place then break end
  end
  local text = isTable and (field(problem, 'err', 'string') or 'ERR unknown error') or tostring(plain(problem))
  return {${Tag.thrown}, isTable and 1 or 0, text, place or ''}
end
local function attempt(work)
  local ok, result = xpcall(work, locate)
  if not ok then return type(result) == 'table' and result or {${Tag.thrown}, 0, tostring(result), ''} end
  out, size = {}, 0
  add(result, 0)
  return out
end
`;

const OPERATIONS = `
local operations, scripts, libraries, staged = {}, {}, {}
local options = {function_name = 'string', description = 'string', callback = 'function', flags = 'table'}
local expected = {string = 'given to redis.register_function must be a string',
  ['function'] = 'given to redis.register_function must be a function',
  table = 'to redis.register_function must be a table representing function flags'}
function redis.register_function(...)
  if not staged then fail('redis.register_function can only be called on FUNCTION LOAD command') end
  local count, given, callback = select('#', ...), ...
  if count == 2 then
    if type(given) ~= 'string' then fail('first argument to redis.register_function must be a string') end
    if type(callback) ~= 'function' then fail('second argument to redis.register_function must be a function') end
    given = {function_name = given, callback = callback}
  elseif count ~= 1 then fail('wrong number of arguments to redis.register_function')
  elseif type(given) ~= 'table' then
    fail('calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).')
  end
  for key, value in next, given do
    local kind = options[key] or fail('unknown argument given to redis.register_function')
    if type(value) ~= kind then fail(key .. ' argument ' .. expected[kind]) end
  end
  if not given.function_name then fail('redis.register_function must get a function name argument') end
  if not given.callback then fail('redis.register_function must get a callback argument') end
  staged[#staged + 1] = {given.function_name, given.description or false, given.flags or {}, given.callback}
end
function operations.compile(sha)
  local problem
  scripts[sha], problem = loadstring(ARGV[1], '@user_script')
  return {problem or false}
end
function operations.flush() scripts = {} return {false} end
function operations.run(sha) return attempt(scripts[sha]) end
function operations.library(id)
  local body, problem = loadstring(ARGV[1], '@user_function')
  if not body then return {problem} end
  staged = {}
  local result = attempt(function() body() return staged end)
  libraries[id], staged = staged, nil
  return result
end
function operations.drop(id) libraries[id] = nil return {false} end
function operations.call(id)
  local callback, keys, args = libraries[id][tonumber(remove(ARGV))][4], KEYS, ARGV
  return attempt(function() return callback(keys, args) end)
end
function __orrery()
  local operation = remove(ARGV)
  return operations[operation](remove(ARGV))
end
`;

/** ARGV has this text, Redis' version and its number. */
export const PRELUDE: string = API + RANDOM + REPLIES + OPERATIONS;
