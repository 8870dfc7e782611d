import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeSnapshot, load } from '../../services/redis/persistence/format.ts';
import { encodeCommand, encodeReply } from '../../services/redis/protocol/encode.ts';
import { ReplyParser } from '../../services/redis/protocol/parse.ts';
import { RedisProcess } from '../../services/redis/service/process.ts';
import { realHost } from '../../scripts/services/real-host.ts';
import { withRedis } from '../support/redis-server.ts';
import { makeFolder } from '../support/folders.ts';

const start = () => new RedisProcess(realHost(), { version: '7.0', isFresh: true, exit() {} }).server;

const SCRIPTS = String.raw`
return {1, 2.9, -3, 'a\0b', true, false, {KEYS, ARGV}, nil, 5}
return {2^53 + 2, 2^63, -2^70, 0/0, print == nil}
return {2^53 + 2, 2^63, -2^70, 0/0, type}
return 1, 2
return {{ok = 'a\nb'}, {err = 'E x'}, {double = 0.1}, {big_number = '12'}, {map = {a = 1}}, {set = {b = 1}}, {err = 1}}
return {verbatim_string = {format = 'md ', string = 'x'}}
redis.call('set', 'k', 1893456000123 * 4096 + 1) return {redis.call('get', 'k'), redis.call('set', 'k', 0.1, 'get'), redis.call('get', 'k')}
return {redis.call('incrby', 'n', -2^40), redis.call('get', 'missing'), redis.call('set', 'k', 'v').ok}
redis.setresp(3) return {redis.call('get', 'missing') == nil, false}
return redis.call('incr', 'k')
local a = 1; redis.call('incr', 'k')
return {redis.pcall('incr', 'k').err, select(2, pcall(redis.call, 'incr', 'k'))}
return redis.call()
return redis.call('get')
return redis.call('nothing')
return redis.call('get', {})
return redis.pcall('get', true)
return redis.call('multi')
error('boom')
error({err = 'MINE boom'})
error(redis.error_reply('boom'))
local a = nil; return a.b
x = 1
redis.call = nil
return {pcall(function() return missing end)}
return os.time()
return (
return {redis.error_reply('A b'), redis.error_reply('-a'), redis.error_reply(1), redis.status_reply('x'), redis.status_reply()}
return {redis.sha1hex(''), redis.sha1hex(12), redis.replicate_commands(), redis.REDIS_VERSION_NUM > 0x70000}
redis.setresp(4)
redis.log(9, 'x')
return {tostring(math.random()), math.random(100), math.random(-5, 5)}
math.randomseed(-77.5) return {tostring(math.random()), math.random(1e6)}
math.random(0)
return {cjson.encode({a = {1, 2.5, cjson.null}}), cjson.decode('{"a":[7]}').a, cmsgpack.unpack(cmsgpack.pack({1, 'x'}))}
return {struct.pack('>I2', 258), bit.tohex(bit.bxor(5, 3)), #string.rep('x', 5e6)}
cjson.decode('{')
local t = {} for k in pairs({a = 1, bb = 2, ccc = 3, id = 4, name = 5}) do t[#t + 1] = k end return t
#!lua flags=no-writes; return redis.call('set', 'k', 1)
#!lua flags=fast; return 1
#!js; return 1`
  .trim()
  .split('\n')
  .map((line) => ['EVAL', line.replace('; ', '\n'), '1', 'key', 'arg']);

const library = (code) => ['FUNCTION', 'LOAD', 'REPLACE', `#!lua name=a\n${code}`];
const COMMANDS = [
  ...SCRIPTS,
  ['EVAL_RO', "return redis.call('set', 'k', 1)", '0'],
  library("redis.register_function('f')"),
  library('return 1'),
  library(
    "redis.register_function{function_name = 'f', flags = {'no-writes'}, callback = function(k, a) return {k, a} end}",
  ),
  ...[
    'EVAL x -1',
    'EVAL x 1',
    'EVALSHA x 0',
    'SCRIPT KILL',
    'SCRIPT FLUSH x',
    'SCRIPT EXISTS x',
    'SCRIPT LOAD return',
  ].map((line) => line.split(' ')),
  ...[
    'FCALL_RO f 1 k a',
    'FCALL g 0',
    'FUNCTION LIST WITHCODE',
    'FUNCTION STATS',
    'FUNCTION DELETE b',
    'WAIT 0 -1',
  ].map((line) => line.split(' ')),
];

withRedis('scripts and functions give the replies of a real Redis 7.0 @slow', async () => {
  const folder = makeFolder('lua');
  const path = join(folder, 'socket');
  const real = spawn('redis-server', ['--port', '0', '--unixsocket', path, '--save', '', '--dir', folder], {
    stdio: 'ignore',
  });
  try {
    while (!existsSync(path)) await sleep(20);
    const socket = connect(path).setEncoding('latin1');
    const parser = new ReplyParser();
    const server = start();
    const client = server.createClient('normal');
    const ask = async (words) => {
      socket.write(encodeCommand(words), 'latin1');
      let reply;
      while ((reply = parser.next()) === undefined) parser.add((await once(socket, 'data'))[0]);
      return reply;
    };
    const ours = [];
    const theirs = [];
    for (const resp of [2, 3]) {
      await ask(['HELLO', String((client.resp = resp))]);
      for (const words of COMMANDS) {
        theirs.push(`${words.join(' ')} → ${JSON.stringify(encodeReply(await ask(words), resp))}`);
        ours.push(`${words.join(' ')} → ${JSON.stringify(encodeReply(server.execute(client, words), resp))}`);
      }
    }
    socket.destroy();
    expect(ours).toEqual(theirs);
  } finally {
    real.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  }
});

test('in Redis 7.2 a script can call a blocking command, which returns at once', () => {
  const { server } = new RedisProcess(realHost(), { isFresh: true, exit() {} });
  const call = (words) => server.execute(server.createClient('normal'), ['eval', `return redis.call(${words})`, '0']);
  expect([call("'blpop', 'q', 0"), call("'wait', 1, 0")]).toEqual([null, 0]);
  expect(call("'xread', 'block', 0, 'streams', 'x', '$'").message).toMatch(/not allowed with BLOCK/);
});

test('an AOF that is cut or zeroed anywhere loads a prefix of its whole transactions', async () => {
  const server = start();
  const transaction = [['MULTI'], ['INCR', 'a'], ['INCR', 'b'], ['EXEC']].map(encodeCommand).join('');
  const snapshot = encodeSnapshot(server, []);
  const property = fc.property(fc.nat(4 * transaction.length), fc.nat(40), (cut, zeros) => {
    const { length } = load(server, snapshot + transaction.repeat(4).slice(0, cut) + '\0'.repeat(zeros));
    const count = (length - snapshot.length) / transaction.length;
    // Redis does not check the line break after an argument either.
    expect([cut, cut + 2].map((end) => Math.floor(end / transaction.length))).toContain(count);
    expect(server.read(['MGET', 'a', 'b'])).toEqual(Array(2).fill(count === 0 ? null : String(count)));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
