/** Systematic search, on actors. test/cli/search-systematic.validate.ts runs it on programs. */
import { describe, expect, test } from '@jest/globals';
import { parseSearchFile } from '../../harness/search/search-file.ts';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import {
  always,
  ConfigError,
  defineScenario,
  explore,
  holds,
  mergeSummaries,
  ms,
  profileNamed,
  SearchSpace,
} from '../../sim/index.ts';

const NAME = 'look <up>';

/** A worker calls `hello` at boot, and then `look <up>` and `charge` for each job. It retries a charge blindly. */
function payments({ limits = {}, transport = 'datagram', calls = true, log = [] } = {}) {
  function* attempt(ctx, bank, message, id) {
    try {
      yield* ctx.call(bank, message, { id }, { timeout: ms(100) });
      return true;
    } catch (error) {
      log.push(`${message} ${error.kind}, applied ${log.includes(`charged ${id}`)}`);
      return false;
    }
  }
  return defineScenario({
    name: 'payments',
    question: 'Is a job charged once?',
    duration: '4s',
    recovery: false,
    nemesis: { limits },
    expect: holds(),
    build({ world }) {
      log.length = 0;
      world.links({ transport });
      const charge = (state, { id }) => void (state.charged.push(id), log.push(`charged ${id}`));
      const on = { hello: () => 1, [NAME]: () => 1, charge };
      const bank = world.node('bank', { actor: { role: 'bank', init: () => ({ charged: [] }), on } });
      function* work(ctx) {
        if (ctx.trueTime === 0) yield* attempt(ctx, bank, 'hello');
        for (;;) {
          yield* ctx.sleep(ms(300));
          const id = `${ctx.self.id} ${ctx.trueTime}`;
          yield* attempt(ctx, bank, NAME, id);
          if (!(yield* attempt(ctx, bank, 'charge', id))) yield* attempt(ctx, bank, 'charge', id);
        }
      }
      const start = (_state, ctx) => void (calls && ctx.spawn(work(ctx)));
      world.node('worker', { actor: { role: 'worker', init: () => ({}), start } });
      return {};
    },
    checks: () => [
      always('no job is charged twice', ({ nodes }) => {
        const charged = nodes[0].state?.charged ?? [];
        return new Set(charged).size === charged.length;
      }),
    ],
  });
}

const OPTIONS = { seed: 'a', profile: profileNamed('mixed'), strategy: 'systematic' };

function search(scenario, options = {}) {
  const events = explore(scenario, { ...OPTIONS, minimiseRuns: 0, ...options });
  for (;;) {
    const { done, value } = events.next();
    if (done) return value;
  }
}

const resultsOf = ({ coverage }, field = 'status') =>
  Object.fromEntries(
    coverage.calls.map(({ name, failures }) => [name, Object.values(failures).map((one) => one[field])]),
  );

const all = (value) => Array(8).fill(value);

describe.each(['datagram', 'stream'])('on %s links', (transport) => {
  test('it fails each call in each way, also at start-up, finds the blind retry and ends', () => {
    const summary = search(payments({ transport }));
    // A stream delivers a request after its timeout, and the next ones wait behind it.
    const late = transport === 'stream' ? 'violated' : 'held';
    const overtaken = (status) => (transport === 'stream' ? 'skipped' : status);
    expect(resultsOf(summary)).toEqual({
      hello: ['held', 'held', 'held', 'held', 'held', late, 'held', 'skipped'],
      [NAME]: ['held', 'held', 'held', 'held', late, late, 'held', overtaken('held')],
      charge: ['violated', 'held', 'held', 'held', late, late, 'held', overtaken('violated')],
    });
    expect(summary.schedules).toBe(transport === 'stream' ? 22 : 24);
    expect(summary.findings.map(({ schedule }) => schedule.length)).toEqual([1]);
  });

  test('the caller sees each failure as its name says', () => {
    const log = [];
    const space = new SearchSpace(payments({ transport, log }), OPTIONS);
    const seen = {};
    for (let index = 1; index < space.size; index++) {
      const [{ name, failures }] = space.outcome(index).coverage.calls;
      if (name === 'charge') seen[Object.keys(failures)[0]] = log.find((line) => line.startsWith('charge '));
    }
    expect(seen).toEqual({
      unanswered: `charge ${transport === 'stream' ? 'reset' : 'timeout'}, applied true`,
      refused: 'charge rejected, applied false',
      'timed-out': 'charge timeout, applied false',
      unreachable: 'charge timeout, applied false',
      ...(transport === 'datagram' && { 'applied-late': 'charge timeout, applied false' }),
    });
    expect(() => space.trial(space.size)).toThrow(ConfigError);
  });
});

/** A client writes rising values. The store may respond before its fsync, or accept an old value. */
const register = ({ syncs, rejectsOld }) =>
  defineScenario({
    name: 'register',
    question: 'Is an acknowledged value kept?',
    duration: '4s',
    recovery: false,
    expect: holds(),
    build({ world }) {
      function put(state, { value }, ctx) {
        if (value > state.value || !rejectsOld) ctx.disk.append('log', (state.value = value));
        return syncs ? ctx.disk.synced(true) : true;
      }
      const recover = (disk) => ({ value: disk.log('log').at(-1) ?? 0 });
      const store = world.node('store', { actor: { role: 'store', init: () => ({ value: 0 }), recover, on: { put } } });
      function* write(ctx) {
        for (;;) {
          const value = ctx.trueTime + 1;
          try {
            yield* ctx.call(store, 'put', { value }, { timeout: ms(100) });
            ctx.update((state) => void (state.value = value));
            yield* ctx.sleep(ms(300));
          } catch {
            yield* ctx.sleep(ms(1));
          }
        }
      }
      const start = (_state, ctx) => void ctx.spawn(write(ctx));
      world.node('client', { actor: { role: 'writer', init: () => ({ value: 0 }), start } });
      return {};
    },
    checks: () => [
      always(
        'no value is lost',
        ({ nodes: [store, client] }) => (store.state?.value ?? Infinity) >= (client.state?.value ?? 0),
      ),
    ],
  });

test.each([
  [{ syncs: true, rejectsOld: true }, []],
  [{ syncs: false, rejectsOld: true }, ['callee-crash']],
  [{ syncs: true, rejectsOld: false }, ['applied-late']],
])('a store with %j fails in the ways %j, with every seed @slow', (options, ways) => {
  for (const seed of 'abcd') {
    const [{ failures }] = search(register(options), { seed }).coverage.calls;
    const notHeld = Object.entries(failures).filter(([, { status }]) => status !== 'held');
    expect(notHeld.map(([way, { status }]) => [way, status])).toEqual(ways.map((way) => [way, 'violated']));
  }
});

test('shards add up to the whole search, and survive their files', () => {
  const [even, odd] = [0, 1].map((from) => {
    const file = { ...search(payments(), { from, step: 2 }), parts: [{ number: from + 1, of: 2 }], unexamined: 0 };
    return parseSearchFile(JSON.parse(JSON.stringify(file)), 'shard');
  });
  expect(resultsOf(even)[NAME]).toContain('not run');
  const { calls } = search(payments()).coverage;
  expect(mergeSummaries(even, odd).coverage.calls).toEqual(calls);
  expect(mergeSummaries(odd, even).coverage.calls).toEqual(calls);
});

test.each([
  [
    { spare: ['bank'] },
    'charge',
    ['skipped', 'held', 'held', 'skipped', 'skipped', 'skipped', 'skipped', 'skipped'],
    ['spared-node', 'bank'],
  ],
  [
    { roles: { worker: ['partition'] } },
    NAME,
    ['held', 'skipped', 'skipped', 'held', 'held', 'held', 'held', 'skipped'],
    ['excluded-role', 'worker'],
  ],
  [
    { families: ['load'] },
    'charge',
    ['skipped', 'skipped', 'skipped', 'held', 'skipped', 'skipped', 'skipped', 'skipped'],
    ['excluded-family', 'crash'],
  ],
  [
    { maxConcurrentDown: 0 },
    NAME,
    ['held', 'skipped', 'skipped', 'held', 'held', 'held', 'skipped', 'held'],
    ['max-concurrent-down', NAME],
  ],
  [{ quietBefore: '100ms' }, 'hello', all('skipped'), ['quiet-before', 'hello']],
  [{ quietBefore: 0, quietAfter: '3.8s' }, 'charge', all('skipped'), ['quiet-after', 'charge']],
])('with the limits %j, it says what it has skipped', (limits, call, statuses, [code, subject]) => {
  const summary = search(payments({ limits }));
  expect(resultsOf(summary)[call]).toEqual(statuses);
  expect(resultsOf(summary, 'code')[call]).toContain(code);
  expect(resultsOf(summary, 'subject')[call]).toContain(subject);
});

test('it uses only the families of the profile', () => {
  const { coverage } = search(payments(), { profile: profileNamed('crashes') });
  expect(Object.keys(coverage.faults)).toEqual(['crash']);
});

test.each([{ calls: false }, { limits: { maxFaults: 0 } }])(
  'with %j it fails no call, and does not hold',
  (options) => {
    const summary = search(payments(options));
    expect(summary).toMatchObject({ schedules: 1, held: 0, undecided: 1 });
    expect(summary.coverage.reasons).toHaveLength(1);
  },
);

test('every report lists the calls as text, with what is not covered', () => {
  const entry = { summary: search(payments({ limits: { spare: ['bank'] } }), { count: 3 }), findings: [] };
  const page = searchPage(entry, { style: '' });
  for (const text of [searchText(entry), searchMarkdown(entry), page])
    for (const part of ['2 of 24', 'worker → bank: charge', 'bank is spared', 'not run']) expect(text).toContain(part);
  expect(page).not.toContain(NAME);
});
