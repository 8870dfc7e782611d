/** The default check of async nodes reports an operation that never ends, and no other. */
import { describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/assert-holds.ts';
import { always, asyncNodes, ConfigError, crash, defineScenario, inOwnTurn, ms, partition } from '../../sim/index.ts';
import { run, s, violates } from '../../sim/index.ts';
import { preferringNew } from '../../sim/search/known/prefer-new.ts';
import { temporaryFolders } from '../support/folders.ts';
import { now, play, scenarioOf, sleep } from './play.ts';

const CHECK = 'no operation waits forever';
const newFolder = temporaryFolders('async-hangs');
const forever = () => new Promise(() => {});

/** One operation succeeds, so that the run is not idle. The other does `work`, from `at` ms on. */
const client =
  (work, { at = 0, invocation = {} } = {}) =>
  async (node) => {
    if (node.id !== 'a') return;
    await node.operation({ f: 'ping' }, () => 1);
    await sleep(at);
    await node.operation({ f: 'take', key: 'x', ...invocation }, () => work(node));
  };

const busy = (main) => (node) => (setInterval(() => {}, 10), main(node));
const warningsIn = ({ diagnostics }) => diagnostics.filter(({ code }) => code === 'hanging-operation');
const declaring = (f, as) => ({ around: ({ exceptions }) => exceptions.set(`hanging-operation ${f}`, as) });
const verdictIn = ({ verdicts }) => verdicts.find(({ check }) => check === CHECK);
const outcomeOf = (result) => [verdictIn(result)?.status, warningsIn(result).map(({ subject }) => subject)];

/** Returns the status of the check, and the number of simulations. */
async function decide(main, setting = {}) {
  let runs = 0;
  const result = await play(main, { around: () => runs++, ...setting });
  return { status: verdictIn(result)?.status, runs };
}

describe('an operation that never ends', () => {
  test.each([
    ['a finding beside own checks', {}, ['violated', []]],
    ['a finding without checks', { checks: () => [] }, ['violated', []]],
    ['a finding with true', { options: { defaultChecks: true } }, ['violated', []]],
    ['a finding with hangs: true', { options: { defaultChecks: { hangs: true } } }, ['violated', []]],
    ['a warning if it is accepted', declaring('take', 'accepted'), ['held', ['take']]],
    ['dropped if it is intended', declaring('take', 'intended'), ['held', []]],
    ['a finding if another is accepted', declaring('ping', 'accepted'), ['violated', []]],
    ['ignored with false', { checks: () => [], options: { defaultChecks: false } }, [undefined, []]],
  ])('is %s', async (_, setting, outcome) => {
    expect(outcomeOf(await play(client(forever), setting))).toEqual(outcome);
  });

  test('is identified by its name, node, time and line', async () => {
    const result = await play(client(forever, { at: 250 }), { checks: () => [] });
    const { witness, message } = verdictIn(result);
    expect(witness).toMatchObject({ subject: 'take', nodes: ['a'], operations: [1] });
    for (const part of [/take x/, /0\.2500 s/, /hangs\.test\.ts:\d+/]) expect(message).toMatch(part);
  });

  test.each([
    [[], 1, /extended to [\d.]+ s$/],
    [[crash({ node: 'b', at: s(1), for: s(1) })], 1, /, although all faults have healed$/],
    [[], 3, /The same is true of 2 later take operations$/],
  ])('is described with the faults and the other operations: %#', async (faults, count, end) => {
    const main = (node) =>
      node.id === 'a' && Array.from({ length: count }, () => node.operation({ f: 'take' }, forever));
    expect(verdictIn(await play(main, { ids: ['a', 'b'], faults, checks: () => [] })).witness.sentence).toMatch(end);
  });

  test.each([
    ['in a busy node', busy(client(forever)), {}],
    ['that began late in a busy node', busy(client(forever, { at: 4_000 })), {}],
    ['beside its own watchdog', client(() => (sleep(6_000), forever())), {}],
    ['beside a slow interval', (node) => (setInterval(() => {}, 1_000), client(forever, { at: 3_800 })(node)), {}],
    ['that began just before the end', client(forever, { at: 4_999 }), {}],
    ['beside its own timer of a week', busy(client(() => (sleep(604_800_000), forever()))), {}],
    ['beside its own hourly interval', busy(client(() => (setInterval(() => {}, 3_600_000), forever()))), {}],
    ['in a short run', client(forever), { duration: '100ms' }],
    ['in a recorded run', client(forever), { record: true }],
    ['as a background job', client(forever, { invocation: { background: true } }), {}],
    ['beside an unrelated long timer', busy((node) => (sleep(3_600_000), client(forever)(node))), {}],
    ['if it polls without end', client(async () => { for (;;) await sleep(1); }), { duration: ms(500) + 1 }], // prettier-ignore
    ['after a fault', client(forever), { ids: ['a', 'b'], faults: [crash({ node: 'b', at: s(1), for: s(1) })] }],
    [
      'before a fault that would start later',
      client(forever),
      { checks: () => [], faults: [crash({ node: 'a', at: s(9) })] },
    ],
  ])('is found %s', async (_, main, setting) => {
    expect((await decide(main, setting)).status).toBe('violated');
  });

  test.each([
    ['its own node has short timers', busy(client(forever))],
    ['its own node has an older timer', (node) => (sleep(60_000), client(forever, { at: 4_000 })(node))],
    [
      'another node has a later timer',
      (node) =>
        client(forever, { at: 4_000 })(node)
          .then(() => sleep(4_500))
          .then(() => sleep(60_000)),
    ],
  ])('is found although %s', async (_, main) => {
    expect(outcomeOf(await play(main, { ids: ['a', 'b'] }))).toEqual(['violated', []]);
  });

  const twoNames = (node) => ['get', 'get', 'put'].forEach((f) => node.operation({ f }, forever));

  test('is listed if one with another name is the finding', async () => {
    expect(verdictIn(await play(twoNames)).witness).toMatchObject({ subject: 'get', others: [expect.any(String)] });
  });

  test('does not hide behind an accepted or a known one', async () => {
    expect(verdictIn(await play(twoNames, declaring('get', 'accepted'))).witness.subject).toBe('put');
    const scenario = preferringNew(scenarioOf(twoNames), () => [{ check: CHECK, violation: 'hanging operation: get' }]);
    expect(verdictIn(await inOwnTurn(() => run(scenario))).witness.subject).toBe('put');
  });
});

test.each([
  ['ends later', () => sleep(700)],
  ['never ends', forever],
])('an operation that %s leaves the result as it is', async (_, work) => {
  const main = async (node) => {
    const state = { count: 0 };
    node.show(() => state);
    setInterval(() => node.operation({ f: 'count' }, () => state.count++).then(console.log), 100);
    await client(work, { at: 4_900 })(node);
  };
  const checks = ({ nodes: [a] }) => [always('within the run', (view) => view.state(a).count <= 50)];
  const checked = await play(main, { checks });
  const unchecked = await play(main, { checks, options: { defaultChecks: false } });
  const { status, expectation } = unchecked;
  expect({ ...checked, verdicts: checked.verdicts.slice(0, 1), status, expectation }).toEqual(unchecked);
});

describe('there is no alarm', () => {
  const steps = (count, length) => async () => {
    for (let i = 0; i < count; i++) await sleep(length);
  };

  test.each([
    ['ends in time', client(() => sleep(10))],
    ['has begun just before the end', client(() => sleep(20), { at: 4_990 })],
    [
      'is no slower than the earlier ones',
      async (node) => {
        for (;;) await node.operation({ f: 'take' }, steps(14, 100));
      },
    ],
  ])('and no further run for an operation that %s', async (_, main) => {
    expect(await decide(main)).toEqual({ status: 'held', runs: 1 });
  });

  test.each([
    ['is in a backoff', busy(client(() => sleep(1).then(() => sleep(4_000)), { at: 3_000 }))],
    ['waits for two days in a busy system', busy(client(() => sleep(86_400_000 * 2)))],
    ['waits for an hour three times in a busy system', busy(client(steps(3, 3_600_000)))],
    ['takes many steps', busy(client(steps(25, 1_000)))],
    ['takes minutes in a quiet system', client(steps(600, 1_000))],
    ['waits for a later timer in a busy system', busy(client(() => sleep(1).then(() => sleep(100_000))))],
    [
      'fails late',
      (node) => client(() => steps(10, 1_000)().then(() => Promise.reject(new Error('late'))))(node).catch(() => {}),
    ],
  ])('for an operation that %s', async (_, main) => {
    expect(await decide(main)).toEqual({ status: 'held', runs: 1 });
    expect(await decide(main, { record: true })).toEqual({ status: 'held', runs: 2 });
  });

  test('for an operation that ends within the configured time', async () => {
    const main = busy(client(steps(60, 1_000)));
    expect((await decide(main)).status).toBe('violated');
    expect((await decide(main, { options: { defaultChecks: { within: '1m' } } })).status).toBe('held');
  });

  test('for a long poll', async () => {
    expect(await decide(client(forever, { invocation: { longPoll: true } }))).toEqual({ status: 'held', runs: 1 });
  });

  test('for an operation whose node has crashed', async () => {
    const main = (node) => client(now() === 0 ? forever : () => 1)(node);
    expect((await decide(main, { faults: [crash({ node: 'a', at: s(2), for: s(1) })] })).status).toBe('held');
  });

  test.each([[{}], [{ for: s(9) }], [{ stays: true }]])('under the lasting fault %j', async (time) => {
    const faults = [{ ...crash({ node: 'b', at: s(1) }), ...time }];
    expect((await decide(client(forever), { ids: ['a', 'b'], faults })).status).toBeUndefined();
  });

  test.each([
    ['at the end of the run', ms(3_400)],
    ['that ends with the run', s(4)],
  ])('for a retransmission that is pending after a partition %s', async (_, length) => {
    const main = async (node) => {
      node.accept((connection) => connection.on('message', (text) => connection.send(text)));
      if (node.id === 'b') return;
      const connection = await node.connect('b');
      const echo = () => new Promise((resolve) => connection.once('message', resolve).send('hello'));
      for (;;) await node.operation({ f: 'echo' }, echo).then(() => sleep(100));
    };
    const faults = [partition({ groups: [['a'], ['b']], at: s(1), for: length })];
    const result = await play(main, { ids: ['a', 'b'], faults, checks: () => [] });
    expect([result.operations.at(-1).outcome, ...outcomeOf(result)]).toEqual(['pending', 'held', []]);
  });

  test('if the extended run ends with an exception', async () => {
    const main = (node) => (sleep(6_000).then(() => JSON.parse('')), client(forever)(node));
    expect((await decide(main)).status).toBeUndefined();
  });

  test('for an operation that waits for one that the shrinker has removed', async () => {
    const scenario = scenarioOf(
      client((node) => node.operation({ f: 'inner' }, () => 1)),
      { checks: () => [] },
    );
    const result = await inOwnTurn(() => run(scenario, { operations: { perClient: { a: 2 } } }));
    expect([result.operations.at(-1).outcome, ...outcomeOf(result)]).toEqual(['pending', undefined, []]);
  });
});

test.each([['yes'], [null], [{ hangs: 1 }], [{ leaks: true }], [{ within: '0s' }], [{ within: 'soon' }]])(
  'defaultChecks: %j is rejected',
  (defaultChecks) => expect(play(() => {}, { options: { defaultChecks } })).rejects.toThrow(ConfigError),
);

test('a longPoll that is no boolean fails the run', async () => {
  const { verdicts } = await play(client(forever, { invocation: { longPoll: 'no' } }));
  expect(verdicts[0]).toMatchObject({ type: 'exception', status: 'violated' });
});

test('a scenario without checks keeps its recovery check, and may expect a hang', async () => {
  const scenario = defineScenario({
    name: 'probe',
    question: 'Do operations end?',
    duration: '20s',
    build: ({ world }) =>
      asyncNodes(world, 'peer', ['a'], async (node) => {
        for (;;) await node.operation({ f: 'tick' }, () => sleep(100));
      }),
    expect: violates(CHECK),
  });
  const resultOf = (time) => inOwnTurn(() => run(scenario, { faults: [crash({ node: 'a', at: s(5), ...time })] }));
  expect((await resultOf({ for: s(1) })).verdicts.map(({ kind }) => kind)).toEqual(['slo', 'eventually']);
  expect((await resultOf({})).expectation.met).toBe(false);
});

describe('a reply that only some schedules lose', () => {
  const asking = (timeout) =>
    scenarioOf(
      async (node) => {
        let answer;
        node.listen({ ask: (_, from) => node.send(from, 'answer'), answer: () => answer?.() });
        const ask = () =>
          new Promise((resolve) => {
            answer = resolve;
            node.send('b', 'ask');
            if (timeout !== undefined) setTimeout(resolve, timeout);
          });
        if (node.id === 'a') for (;;) await node.operation({ f: 'ask' }, ask).then(() => sleep(100));
      },
      { ids: ['a', 'b'] },
    );

  const search = (scenario) => () =>
    assertHolds(scenario, { seed: '1', schedules: 12, profile: 'partitions', out: newFolder() });

  test('fails a search, unless the request has a timeout @slow', async () => {
    await expect(inOwnTurn(search(asking()))).rejects.toThrow(CHECK);
    await inOwnTurn(search(asking(300)));
  });
});
