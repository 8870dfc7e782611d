/** Scenarios for redis-service.test.ts. */
import { finalState, redis } from '../../../entries/programs.ts';

/** The check reports what the handle reads as its violation. */
const scenario =
  (options, steps, read = (cache) => cache.get('k')) =>
  () => ({
    programs: { cache: redis(options), app: { main: 'steps.cjs', args: [JSON.stringify(steps)] } },
    checks: ({ cache }) => [finalState('the handle reads', () => JSON.stringify(read(cache)))],
  });

const node = { disk: { crashKeeps: 'nothing' } };
const twoWrites = [
  [0.2, 'cache', 'SET k 1'],
  [2.1, 'cache', 'SET k 2'],
  [2.2, 'cache', 'SET k 3'],
  [4, 'cache', 'GET k'],
];
export const [none, rdb, everysec, always] = ['none', 'rdb', 'aof-everysec', 'aof-always'].map((persistence) =>
  scenario({ persistence, node }, twoWrites),
);

/** The second write needs a new page of the AOF. */
export const [largeEverysec, largeAlways] = ['aof-everysec', 'aof-always'].map((persistence) =>
  scenario({ persistence, node }, twoWrites.with(1, [2.1, 'cache', `MSET k 2 padding ${'x'.repeat(4096)}`])),
);

export const savePoint = scenario({ config: { save: '1 1' }, node }, twoWrites.slice(0, 1).concat([twoWrites[3]]));

export const torn = scenario({ persistence: 'aof-everysec', node: { disk: { crashKeeps: 'torn' } } }, [
  [1.1, 'cache', 'SET k 1'],
  [1.2, 'cache', 'MULTI', 'INCR k', 'INCR other', 'EXEC'],
  [2.5, 'cache', 'MGET k other', 'SET k 5'],
  [4.5, 'cache', 'GET k'],
]);

export const replicated = scenario(
  { replicas: 1, persistence: 'none', password: 'secret' },
  [
    [0.5, 'cache', 'AUTH secret', 'SET k 1', 'WAIT 1 100'],
    [0.7, 'cache-replica-1', 'AUTH secret', 'GET k', 'SET k 2'],
    [1.5, 'cache', 'AUTH secret', 'SET k 2', 'WAIT 1 100'],
    [8, 'cache', 'AUTH secret', 'GET k'],
    [8.5, 'cache-sentinel:26379', 'SENTINEL get-master-addr-by-name mymaster'],
  ],
  (cache) => [cache.primary(), cache.get('k')],
);

export const guarded = scenario({ replicas: 1, config: { 'min-replicas-to-write': 1 }, sentinel: { instances: 0 } }, [
  [0.5, 'cache', 'SET k 1'],
  [2, 'cache', 'SET k 2', `EVAL "return redis.call('SET', 'k', 2)" 0`],
  [3, 'cache-replica-1', 'GET k'],
]);

export const forced = scenario(
  { replicas: 2, persistence: 'aof-everysec', sentinel: { instances: 1 }, config: { 'repl-diskless-sync-delay': 0 } },
  [
    [0.2, 'cache', 'SET k 1', 'WAITAOF 1 2 0'],
    [0.3, 'cache', 'SET k 2', 'WAITAOF 1 0 1'],
    [0.4, 'cache', 'PING', 'WAITAOF 1 0 1'],
    [1.5, 'cache-sentinel:26379', 'SENTINEL FAILOVER mymaster', 'SENTINEL FAILOVER mymaster'],
    [4.5, 'cache', 'INCR k', 'WAIT 2 100'],
  ],
  (cache) => [cache.primary(), cache.get('k')],
);

export const unwritten = () => ({
  ...scenario({ replicas: 1, sentinel: { instances: 1 } }, [[0.2, 'cache', 'PUBLISH news 1']])(),
  checks: ({ cache }) => [finalState('no key is left', () => cache.keys())],
});

export const stale = scenario(
  { replicas: 1, config: { 'replica-serve-stale-data': false }, sentinel: { instances: 0 } },
  [[1, 'cache-replica-1', 'EVAL "return 1" 0', `EVAL "#!lua flags=no-writes,allow-stale\\nredis.call('GET', 'k')" 0`]],
);

export const seeded = scenario({ persistence: 'aof-always', data: { k: 5 }, node }, [
  [0.5, 'cache', 'INCR k'],
  [3, 'cache', 'INCR k'],
]);

const LIBRARY = `"#!lua name=a\\nredis.register_function('add', function(keys) return redis.call('INCR', keys[1]) end)"`;
export const functions = scenario({ persistence: 'aof-always' }, [
  [0.2, 'cache', `FUNCTION LOAD ${LIBRARY}`, 'FCALL add 1 k', 'SCRIPT LOAD "return 1"', 'BGREWRITEAOF'],
  [3, 'cache', 'FCALL add 1 k', 'EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0'],
]);

export const addresses = scenario({}, [
  [0.2, 'cache', 'EVAL "return {tostring({}), tostring(math.random()), tostring(next({[{}] = 1, [{}] = 2}))}" 0'],
]);

export const endless = scenario({}, [
  [0.2, 'cache', `EVAL "while true do pcall(function() while true do end end) end" 0`],
]);

export const types = scenario(
  {
    data: [
      ['SET', 'text', 'é'],
      ['HSET', 'hash', 'a', 1],
      ['RPUSH', 'list', 'b', 'a'],
      ['SADD', 'set', 'b', 'a'],
    ],
  },
  [[0.2, 'cache', 'ZADD sorted 2 a -inf b', 'XADD stream 1-1 f v', 'SET gone 1 PX 10', 'SELECT 1', 'SET k 1']],
  (cache) => [
    ...[cache.keys(), cache.get('text'), cache.hash('hash'), cache.list('list'), cache.members('set')],
    ...[cache.sortedSet('sorted').map(({ member, score }) => member + score), cache.stream('stream')],
    ...[cache.command('STRLEN', 'text'), cache.db(1).get('k')],
  ],
);
