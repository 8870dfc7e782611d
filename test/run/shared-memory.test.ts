/** Memory does not survive a crash unnoticed, and two nodes do not share it. */
import { EventEmitter } from 'node:events';
import { describe, expect, jest, test } from '@jest/globals';
import { always as assert } from '../../programs/assert/index.ts';
import {
  always,
  asyncNodes,
  ConfigError,
  crash,
  defineScenario,
  finalState,
  holds,
  inOwnTurn,
  run,
} from '../../sim/index.ts';
import { watchSharedMemory } from '../../sim/run/reject-shared-memory.ts';
import { sleep } from '../async/play.ts';
import { oneIn } from '../support/one-in.ts';

const REBOOT = [crash({ node: 's1', at: '350ms', for: '20ms' })];

const SERVERS = {
  'async nodes': (world, ids, next) =>
    asyncNodes(world, 'server', ids, (node) => node.listen({ next: () => next(node.id) })),
  actors: (world, ids, next) =>
    ids.map((id) => world.node(id, { actor: { role: 'server', init: () => ({}), on: { next: () => next(id) } } })),
  'web servers': (world, ids, next) =>
    asyncNodes(world, 'server', ids, (node) => node.serve({ fetch: () => Response.json(next(node.id) ?? null) })),
};

const asking = (kind, ids, use) => async (node) => {
  for (let i = 0; i < 8; i++) {
    await sleep(100);
    const to = ids[i % ids.length];
    const reply =
      kind === 'web servers' ? fetch(`http://${to}/`).then((one) => one.json()) : node.call(to, 'next', {}, '50ms');
    await reply.then(
      (value) => use(value, node),
      () => {},
    );
  }
};

/** By default the client stores each reply, so that it depends on it. */
const storing = (value, node) => node.storage.put('last', value);

function scenarioOf(create, { kind = 'async nodes', ids = ['s1'], use = storing, ...fields } = {}) {
  return defineScenario({
    name: 'memory',
    question: 'What do the nodes share?',
    duration: '2s',
    recovery: false,
    build({ world }) {
      SERVERS[kind](world, ids, create(world));
      asyncNodes(world, 'client', ['ann'], asking(kind, ids, use));
    },
    checks: () => [always('nothing', () => true)],
    expect: holds(),
    ...fields,
  });
}

/** Returns the status of the run, or the variable that its error names. */
async function outcomeOf(scenario, faults = []) {
  watchSharedMemory(scenario);
  try {
    return (await inOwnTurn(() => run(scenario, { faults }))).status;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.field;
  }
}

let moduleCount = 0;
const moduleSet = new Set();

class Hidden {
  #last = 0;
  next() {
    return ++this.#last;
  }
}

class Registry {
  static items = [];
}

/** Each returns a function whose result depends on its earlier calls. The key is the variable that has the memory. */
const MEMORIES = {
  count() {
    let count = 0;
    return () => {
      return ++count;
    };
  },
  record() {
    const record = { inner: { n: 0 } };
    return () => (record.inner.n += 1);
  },
  hidden() {
    const hidden = new Hidden();
    return () => hidden.next();
  },
  lazy() {
    let lazy;
    const instance = () => (lazy ??= new Hidden());
    return () => instance().next();
  },
  bound() {
    const bound = Hidden.prototype.next.bind(new Hidden());
    return () => bound();
  },
  bytes() {
    const bytes = new Uint8Array(1);
    return () => ++bytes[0];
  },
  bus() {
    const bus = new EventEmitter();
    return () => bus.on('event', () => {}).listenerCount('event');
  },
  moduleCount() {
    moduleCount = 0;
    return () => moduleCount++;
  },
  moduleSet() {
    moduleSet.clear();
    return () => moduleSet.add(moduleSet.size).size;
  },
  Registry() {
    Registry.items = [];
    return () => Registry.items.push(1);
  },
};

describe.each(Object.keys(SERVERS))('with %s', (kind) => {
  oneIn(2, kind === 'async nodes' ? Object.keys(MEMORIES) : ['count', 'hidden'])(
    'the variable %s is an error if it survives a crash or has two users, and only then',
    async (variable) => {
      const create = MEMORIES[variable];
      expect([
        await outcomeOf(scenarioOf(create, { kind }), REBOOT),
        await outcomeOf(scenarioOf(create, { kind, ids: ['s1', 's2'] })),
        await outcomeOf(scenarioOf(create, { kind })),
      ]).toEqual([variable, variable, 'held']);
    },
  );
});

test('each closure of a factory has its own variable', async () => {
  const create = () => {
    const counters = { s1: MEMORIES.count(), s2: MEMORIES.count() };
    return (id) => counters[id]();
  };
  const scenario = scenarioOf(create, { ids: ['s2', 's1'] });
  expect([await outcomeOf(scenario), await outcomeOf(scenario, REBOOT)]).toEqual(['held', 'count']);
});

test('a later run with a crash is examined too', async () => {
  const scenario = scenarioOf(MEMORIES.count);
  expect(await outcomeOf(scenario)).toBe('held');
  await expect(inOwnTurn(() => run(scenario, { faults: REBOOT }))).rejects.toThrow(ConfigError);
});

test('intended exempts one variable, and no other', async () => {
  const create = () => {
    const bank = { charges: 0 };
    let count = 0;
    return () => [++bank.charges, ++count];
  };
  const intended = { 'shared-state bank': 'It is an outside service' };
  expect(await outcomeOf(scenarioOf(create, { intended }), REBOOT)).toBe('count');
  const both = { ...intended, 'shared-state count': 'It is one too' };
  expect(await outcomeOf(scenarioOf(create, { intended: both }), REBOOT)).toBe('held');
});

test('a reply that reaches only a check is an error if the check depends on it', async () => {
  let seen;
  const create = () => ((seen = []), MEMORIES.count());
  const checks = () => [finalState('ids are unique', () => new Set(seen).size === seen.length)];
  expect(await outcomeOf(scenarioOf(create, { use: (id) => seen.push(id), checks }), REBOOT)).toBe('count');
});

test('a state that comes from shared memory is an error without any message', async () => {
  const build = ({ world }) => {
    let holder;
    asyncNodes(world, 'peer', ['a', 'b'], (node) => {
      holder ??= node.id;
      node.show(() => ({ isHolder: holder === node.id }));
    });
  };
  expect(await outcomeOf(scenarioOf(undefined, { build }))).toBe('holder');
});

test('an initial state that changes only in private fields is an error', async () => {
  const build = ({ world }) => {
    const hidden = new Hidden();
    const start = (state) => void state.hidden.next();
    for (const id of ['a', 'b']) world.node(id, { actor: { role: 'peer', init: () => ({ hidden }), start } });
  };
  expect(await outcomeOf(scenarioOf(undefined, { build }))).toBe('hidden');
});

describe('memory that changes no behaviour', () => {
  const both = (create, options) => outcomeOf(scenarioOf(create, { ids: ['s1', 's2'], ...options }), REBOOT);

  test.each(['async nodes', 'actors'])('a log and a counter for a check keep their contents, with %s', async (kind) => {
    let log;
    let count;
    const create = () => {
      log = [];
      count = 0;
      // It replies with the count, which the client ignores.
      return (id) => (log.push(id), ++count);
    };
    const checks = () => [finalState('all are logged', () => log.length === 8 && count === 8)];
    expect([await both(create, { kind, checks, use() {} }), log.length, count]).toEqual(['held', 8, 8]);
  });

  test('a variable for an assertion', async () => {
    const create = () => {
      let calls = 0;
      return (id) => assert(++calls % 2 === (id === 's1' ? 1 : 0), 'the servers take turns');
    };
    expect(await both(create)).toBe('held');
  });

  test('a log in an instance that a node shows', async () => {
    class Service {
      constructor(log) {
        this.log = log;
      }
    }
    const build = ({ world }) => {
      const log = [];
      asyncNodes(world, 'server', ['s1', 's2'], (node) => {
        const service = new Service(log);
        node.show(() => service);
        setInterval(() => service.log.push(node.id), 100);
      });
    };
    expect(await both(undefined, { build })).toBe('held');
  });

  test('a memoised function, settings, a spy and a stream of the world', async () => {
    const create = (world) => {
      const settings = { base: 3 };
      const cache = new Map();
      const power = (n) => cache.get(n) ?? cache.set(n, settings.base ** n).get(n);
      const spy = jest.fn();
      const random = world.random('load');
      return () => (spy(), power(random.uint32() % 3));
    };
    expect(await both(create)).toBe('held');
  });

  test('a counter that gives the operations of all clients unique values', async () => {
    const build = ({ world }) => {
      let next = 0;
      asyncNodes(world, 'server', ['s1'], (node) => node.listen(() => {}));
      asyncNodes(world, 'client', ['ann', 'bob'], ({ operation, call }) => {
        const input = ++next;
        return operation({ f: 'write', input }, () => call('s1', 'write', input));
      });
    };
    expect(await both(undefined, { build })).toBe('held');
  });
});

test('a search of many schedules repeats only a few', async () => {
  let builds = 0;
  const create = () => {
    const log = [];
    builds++;
    return (id) => void log.push(id);
  };
  const scenario = scenarioOf(create, { kind: 'actors' });
  watchSharedMemory(scenario);
  await inOwnTurn(() => Array.from({ length: 60 }, (_, i) => run(scenario, { seed: `${i}`, faults: REBOOT })));
  expect(builds - 60).toBeLessThan(15);
});
