/** Set ORRERY_REDIS_RUNS for a longer comparison, and ORRERY_REDIS_SEED for other sequences. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { dumpDataset } from '../../services/redis/core/dump.ts';
import { encodeCommand, encodeReply } from '../../services/redis/protocol/encode.ts';
import { ReplyParser } from '../../services/redis/protocol/parse.ts';
import { installedRelease, startRealRedis } from '../../scripts/services/redis-process.ts';
import { commandSequence } from './redis/grammar.ts';
import { plain, testServer } from './redis/session.ts';
import { withRedis } from '../support/redis-server.ts';

const version = installedRelease();
const seed = Number(process.env.ORRERY_REDIS_SEED ?? 38);
const numRuns = Number(process.env.ORRERY_REDIS_RUNS ?? 100);
const TIMEOUT = 60_000 + 100 * numRuns;

const UNORDERED = /^(keys|smembers|sinter|sunion|sdiff|spop|srandmember)$/;
const UNSTABLE = /((?:idle|inactive|-time|radix-tree-nodes)\r\n):-?\d+/g;

/** Returns the reply's bytes, without the order of hash tables and without times. */
function comparable([name, ...args], reply, resp) {
  if (UNORDERED.test(name)) (reply?.items ?? reply)?.sort?.();
  if (name === 'xpending' && args.length > 2 && Array.isArray(reply)) for (const row of reply) row[2] = 0;
  const text = encodeReply(reply, resp);
  return name === 'xinfo' ? text.replace(UNSTABLE, '$1').replace(/:\d{13}\r/g, '') : text;
}

function transcript(commands, replies, resp) {
  let queued = [];
  return commands.map((words, index) => {
    const reply = replies[index];
    if (words[0] === 'multi') queued = [];
    else if (reply?.text === 'QUEUED') queued.push(words);
    const isExecuted = words[0] === 'exec' && Array.isArray(reply);
    const text = isExecuted
      ? reply.map((own, at) => comparable(queued[at], own, resp))
      : comparable(words, reply, resp);
    return JSON.stringify([words.join(' '), text]);
  });
}

async function exchange(path, commands) {
  const socket = connect(path).setEncoding('latin1');
  const parser = new ReplyParser();
  const replies = [];
  socket.on('data', (chunk) => parser.add(chunk)).write([...commands, ['quit']].map(encodeCommand).join(''), 'latin1');
  await once(socket, 'close');
  while (replies.length < commands.length) replies.push(parser.next());
  return replies;
}

const CONTENTS = [
  ...['get s', 'get s2', 'hgetall h', 'lrange l 0 -1', 'lrange l2 0 -1', 'smembers e', 'zrange z 0 -1 withscores'],
  ...['zrange z2 0 -1 withscores', 'xinfo stream x full', 'keys *'],
].map((line) => line.split(' '));

withRedis.each([2, 3])(
  'the server replies as redis-server does in RESP%d @slow',
  async (resp) => {
    const real = await startRealRedis();
    const setup = [['flushall'], ['config', 'set', 'stream-node-max-entries', '3'], ['hello', String(resp)]];
    const property = fc.asyncProperty(commandSequence, async (generated) => {
      const commands = [...setup, ...generated, ...CONTENTS];
      const replies = [testServer({ version }).connect().exchange(commands), await exchange(real.path, commands)];
      const [ours, theirs] = replies.map((own) => transcript(commands, own, resp).slice(setup.length));
      const first = ours.findIndex((line, index) => line !== theirs[index]);
      expect(ours[first]).toBe(theirs[first]);
    });
    await fc.assert(property, { seed: seed + resp, numRuns }).finally(() => real.stop());
  },
  TIMEOUT,
);

/** As in Redis, reading a consumer's history again is not replicated, so delivery counts can differ. */
const datasetOf = (server) =>
  dumpDataset(server)
    .map(({ db, words }) => [
      db,
      ...(words[0] === 'SADD' ? words.toSorted() : words.slice(0, words[0] === 'XCLAIM' ? 6 : undefined)),
    ])
    .map((words) => words.join(' '))
    .sort();

function rebuiltFrom(effects) {
  const { server } = testServer();
  const client = server.createClient('replay');
  for (const { db, words } of effects) {
    if (db >= 0) server.execute(client, ['SELECT', String(db)]);
    expect(String(plain(server.execute(client, words)))).not.toMatch(/\b(ERR|WRONGTYPE|NOGROUP) /);
  }
  return server;
}

test(
  'the effects of any commands, and a dump of the result, rebuild the same dataset @slow',
  async () => {
    const property = fc.property(commandSequence, (generated) => {
      const { server, connect: open } = testServer({ config: { 'stream-node-max-entries': '3' } });
      const effects = [];
      server.hooks.effects.push((group) => effects.push(...group));
      open().exchange(generated);
      expect(datasetOf(rebuiltFrom(effects))).toEqual(datasetOf(server));
      expect(datasetOf(rebuiltFrom(dumpDataset(server)))).toEqual(datasetOf(server));
    });
    await fc.assert(property, { seed, numRuns });
  },
  TIMEOUT,
);
