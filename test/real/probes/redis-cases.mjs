/**
 * Failures of one Redis server, and the client that observes them. Each phase is an event followed by commands.
 * The events are `kill`, `terminate` and `tear` (the last write to the AOF is cut short), each with a restart; `fill`
 * and `free` for the disk; and `none`. `[command, pattern]` repeats a command until its reply matches.
 */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const MODES = {
  none: { save: '' },
  rdb: { save: '3600 1' },
  'aof-no': { save: '', appendonly: 'yes', appendfsync: 'no' },
  'aof-everysec': { save: '', appendonly: 'yes', appendfsync: 'everysec' },
  'aof-always': { save: '', appendonly: 'yes', appendfsync: 'always' },
};
const LIMIT = 'client-output-buffer-limit';
const restarts = [
  ['none', 'SET a 1'],
  ['kill', 'GET a', 'SET b 1'],
  ['terminate', 'GET b', 'SET c 1', 'SHUTDOWN NOSAVE'],
  ['kill', 'GET c', 'SET d 1', 'SHUTDOWN SAVE'],
  ['kill', 'GET d'],
];
const unsynced = ['none', 'SET a 1', 'CONFIG SET appendfsync no', 'MULTI', 'INCR a', 'INCR b', 'EXEC'];
const defineCase = (config, ...phases) => ({ config, phases });

export const CASES = {
  ...Object.fromEntries(
    Object.entries(MODES).map(([mode, config]) => [`restarts with ${mode}`, defineCase(config, ...restarts)]),
  ),
  snapshots: defineCase(
    MODES.rdb,
    ['none', 'SET a 1', 'SET brief 1 PX 100', 'SAVE', 'SET a 2'],
    ['kill', 'GET a', ['EXISTS brief', /:0/], 'FLUSHALL'],
    ['kill', 'GET a'],
  ),
  'AOF switched on only at run time': defineCase(
    MODES.none,
    ['none', 'SET a 1', 'CONFIG SET appendonly yes', ['INFO aof_rewrite_in_progress', /0/]],
    ['terminate', 'GET a'],
  ),
  'truncated AOF': defineCase(
    MODES['aof-always'],
    [...unsynced.slice(0, 3), 'SET b 1'],
    ['tear', 'MGET a b', 'SET c 1'],
    ['kill', 'MGET a b c'],
  ),
  'truncated transaction': defineCase(
    MODES['aof-always'],
    unsynced,
    ['tear', 'MGET a b', 'SET c 1'],
    ['kill', 'MGET a b c'],
  ),
  'truncated AOF that must not load': defineCase({ ...MODES['aof-always'], 'aof-load-truncated': 'no' }, unsynced, [
    'tear',
    'GET a',
  ]),
  'full disk with rdb': defineCase(
    MODES.rdb,
    ['none', 'SET a 1', 'SAVE'],
    [
      'fill',
      'SAVE',
      'SET a 2',
      'BGSAVE',
      ['INFO rdb_last_bgsave_status', /err/],
      'SET a 3',
      'GET a',
      'PING',
      'PUBLISH news 1',
      'SHUTDOWN',
    ],
    ['none', 'CONFIG SET stop-writes-on-bgsave-error no', 'SET a 4', 'CONFIG SET stop-writes-on-bgsave-error yes'],
    ['free', 'SET a 5', 'SAVE', 'SET a 6'],
    ['kill', 'GET a'],
  ),
  'full disk with aof-everysec': defineCase(
    MODES['aof-everysec'],
    ['none', 'INCR a'],
    [
      'fill',
      'INCR a',
      'APPEND large <5000>',
      ['INFO aof_last_write_status', /err/],
      'INCR a',
      'DEL a',
      'GET a',
      'PING',
    ],
    ['none', 'MULTI', 'INCR a', 'EXEC'],
    ['free', ['PING', /PONG/], 'INCR a'],
    ['terminate', 'GET a', 'STRLEN large'],
  ),
  'kill on a full disk': defineCase(
    MODES['aof-no'],
    ['none', 'INCR a'],
    ['fill', 'INCR a', 'SET large <5000>'],
    ['kill', 'GET a', 'STRLEN large', 'SET large <5000>', 'SHUTDOWN'],
    ['kill', 'GET a', 'STRLEN large'],
  ),
  'full disk with aof-always': defineCase(
    MODES['aof-always'],
    ['none', 'INCR a'],
    ['fill', 'INCR a', 'SET large <5000>'],
    ['free'],
    ['kill', 'GET a', 'STRLEN large'],
  ),
  'AOF rewrite on a full disk': defineCase(
    MODES['aof-always'],
    ['none', 'INCR a'],
    ['fill', 'BGREWRITEAOF', ['INFO aof_last_bgrewrite_status', /err/], 'INCR a'],
    ['free', 'BGREWRITEAOF', ['INFO aof_last_bgrewrite_status', /ok/]],
    ['kill', 'GET a'],
  ),
  'settings of output limits': defineCase(
    MODES.none,
    ['none', `CONFIG GET ${LIMIT}`, `CONFIG SET ${LIMIT} "Replica 2gb 1g 5"`, `CONFIG SET ${LIMIT} "normal 50kb 0 0"`],
    [
      'none',
      ...['pubsub 1 1', 'master 1 1 1', 'pubsub x 1 1', 'pubsub 1 1 -1'].map(
        (value) => `CONFIG SET ${LIMIT} "${value}"`,
      ),
    ],
    ['none', `CONFIG GET ${LIMIT}`, 'SETRANGE large 200000 x', 'GET large'],
  ),
  'slow subscriber': defineCase(
    { ...MODES.none, [LIMIT]: 'pubsub 0 1mb 600' },
    ['none', 'STALL news', `EVAL "for i = 1, 120 do redis.call('PUBLISH', 'news', string.rep('x', 1e5)) end" 0`],
    ['none', 'STALL quiet', 'PUBSUB NUMSUB news', `CONFIG SET ${LIMIT} "pubsub 0 1mb 1"`],
    ['none', ['PUBSUB NUMSUB news', /:0/], 'PUBSUB NUMSUB quiet', `CONFIG SET ${LIMIT} "pubsub 10kb 0 0"`],
    ['none', 'PUBLISH quiet <60000>', ['PUBSUB NUMSUB quiet', /:0/]],
  ),
};

/** Returns a connection and a function that sends a command. Replies are short, so each arrives in one piece. */
function open(address) {
  const socket = connect(address)
    .setEncoding('latin1')
    .on('error', () => {});
  const closed = new Promise((done) => socket.on('close', () => done('no connection')));
  const send = (command) => {
    socket.write(`${command.replace(/<(\d+)>/, (_, length) => 'x'.repeat(length))}\r\n`);
    return Promise.race([closed, new Promise((done) => socket.once('data', done))]);
  };
  return { socket, send };
}

/** Besides Redis' commands, `INFO field` reads one field, and `STALL channel` adds a subscriber that never reads. */
async function execute(address, send, command) {
  const [name, argument] = command.split(' ');
  if (name === 'INFO') return new RegExp(`${argument}:(\\w+)`).exec(await send('INFO persistence'))?.[1];
  if (name !== 'STALL')
    return (await send(command))
      .replaceAll(/[$*]\d+\r\n/g, '')
      .replaceAll('\r\n', ' ')
      .trim();
  const subscriber = open(address);
  await subscriber.send(`SUBSCRIBE ${argument}`);
  subscriber.socket.pause().unref();
  return 'subscribed';
}

/** Prints each reply of a case. `cause` waits until the event of a phase has happened. */
export async function observe(name, address, cause) {
  for (const [index, [event, ...steps]] of CASES[name].phases.entries()) {
    await cause(event, index);
    const { socket, send } = open(address);
    for (const [i, step] of steps.entries()) {
      const [command, wanted = /^/] = [step].flat();
      let reply = await execute(address, send, command);
      for (let tries = 0; tries < 150 && !wanted.test(reply); tries++) {
        await sleep(100);
        reply = await execute(address, send, command);
      }
      console.log(`${name}, ${index}.${i} ${command}: ${reply}`);
    }
    socket.destroy();
  }
}
