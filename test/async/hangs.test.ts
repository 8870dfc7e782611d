/** The default check of async nodes reports an operation that never ends, and no other. */
import { describe, expect, jest, test } from '@jest/globals';
import { assertHolds } from '../../entries/assert-holds.ts';
import { asyncNodes, ConfigError, crash, defineScenario, inOwnTurn, ms, partition } from '../../sim/index.ts';
import { pause, run, s, violates } from '../../sim/index.ts';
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
const verdictIn = ({ verdicts }) => verdicts.find(({ check }) => check === CHECK);
const outcomeOf = (result) => [verdictIn(result)?.status, warningsIn(result).map(({ subject }) => subject)];

/** Returns the status of the check if it is turned on, and the number of simulations. */
async function decide(main, { options, ...setting } = {}) {
  let runs = 0;
  const result = await play(main, { options: { defaultChecks: true, ...options }, around: () => runs++, ...setting });
  return { status: verdictIn(result)?.status, runs };
}

describe('an operation that never ends', () => {
  test.each([
    ['a warning beside own checks', {}, [undefined, ['take']]],
    ['a finding without checks', { checks: () => [] }, ['violated', []]],
    ['a finding with true', { options: { defaultChecks: true } }, ['violated', []]],
    ['a finding with hangs: true', { options: { defaultChecks: { hangs: true } } }, ['violated', []]],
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

  test('leaves the run as it is', async () => {
    const checked = await play(busy(client(forever)));
    const unchecked = await play(busy(client(forever)), { options: { defaultChecks: false } });
    expect({ ...checked, diagnostics: [] }).toEqual(unchecked);
  });

  test.each([
    ['in a busy node', busy(client(forever)), {}],
    ['that began late in a busy node', busy(client(forever, { at: 4_000 })), {}],
    ['beside its own watchdog', client(() => (sleep(6_000), forever())), {}],
    ['beside a slow interval', (node) => (setInterval(() => {}, 1_000), client(forever, { at: 3_800 })(node)), {}],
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
  ])('is a warning although %s', async (_, main) => {
    expect(outcomeOf(await play(main, { ids: ['a', 'b'] }))).toEqual([undefined, ['take']]);
  });

  test('is a warning if one with another name is the finding', async () => {
    const main = (node) => ['get', 'get', 'put'].forEach((f) => node.operation({ f }, forever));
    expect(outcomeOf(await play(main, { checks: () => [] }))).toEqual(['violated', ['put']]);
  });

  test('is advised to become a failure only if it is none yet', async () => {
    const main = (node) => ['get', 'put'].forEach((f) => node.operation({ f }, forever));
    const advised = async (setting) =>
      warningsIn(await play(main, setting)).map(({ message }) => message.includes('defaultChecks: true'));
    expect([await advised({}), await advised({ checks: () => [] })]).toEqual([[true, true], [false]]);
  });
});

describe('there is no alarm', () => {
  const steps = (count, length) => async () => {
    for (let i = 0; i < count; i++) await sleep(length);
  };

  test.each([
    ['ends in time', client(() => sleep(10))],
    ['has begun just before the end', client(forever, { at: 4_990 })],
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
    ['waits for a timer that started with it', busy(client(() => sleep(86_400_000 * 2)))],
    ['is in a backoff', busy(client(() => sleep(1).then(() => sleep(4_000)), { at: 3_000 }))],
  ])('and no further run for a warning about an operation that %s', async (_, main) => {
    expect(await decide(main, { options: { defaultChecks: undefined } })).toEqual({ status: undefined, runs: 1 });
  });

  test.each([
    ['less than a tenth of the run', 0, 4_501, [], 1],
    ['a tenth of the run', 0, 4_500, [], 2],
    ['less than twice as long as an earlier one', 500, 4_001, [], 1],
    ['twice as long as an earlier one', 500, 4_000, [], 2],
    ['half of the run, although an earlier one was slow', 2_000, 2_500, [], 2],
    ['mostly during a fault', 0, 3_000, [[3_100, 1_600]], 1],
    ['long enough before and after a fault together', 0, 3_000, [[3_300, 1_500]], 2],
    ['less than twice as long as one before a fault', 500, 4_001, [[1_000, 100]], 1],
    ['less than twice as long as one that a fault has slowed down', 500, 4_001, [[100, 100]], 2],
  ])('before an operation is overdue: it has waited %s', async (_, usual, at, windows, runs) => {
    const main = async (node) => {
      if (node.id !== 'a') return;
      await node.operation({ f: 'take' }, () => usual > 0 && sleep(usual));
      await sleep(at - usual);
      await node.operation({ f: 'take' }, forever);
    };
    const faults = windows.map(([start, length]) => pause({ node: 'b', at: ms(start), for: ms(length) }));
    const status = runs === 1 ? 'held' : 'violated';
    expect(await decide(main, { ids: ['a', 'b'], faults })).toEqual({ status, runs });
  });

  test('before an operation has waited twice as long as a late, quick one', async () => {
    const main = async (node) => {
      await sleep(3_000);
      for (const work of [() => sleep(500), forever]) await node.operation({ f: 'take' }, work);
    };
    expect([await decide(main, { duration: '4400ms' }), await decide(main, { duration: '4600ms' })]).toEqual([
      { status: 'held', runs: 1 },
      { status: 'violated', runs: 2 },
    ]);
  });

  test.each([
    ['short', 100, 2],
    ['long', 1_500, 1],
  ])('and a further run for a warning only if the pending timers are short: %s', async (_, length, runs) => {
    const main = client(() => sleep(1).then(() => (setInterval(() => {}, length), forever())), { at: 3_000 });
    expect((await decide(main, { options: { defaultChecks: undefined } })).runs).toBe(runs);
  });

  test('for an operation whose timer outlasts the extension', async () => {
    const main = busy(client(() => sleep(1).then(() => sleep(86_400_000))));
    expect(await decide(main)).toEqual({ status: undefined, runs: 2 });
  });

  test.each([
    ['takes many steps', busy(client(steps(25, 1_000)))],
    ['takes minutes in a quiet system', client(steps(600, 1_000))],
    ['waits for a later timer in a busy system', busy(client(() => sleep(1).then(() => sleep(100_000))))],
    [
      'fails late',
      (node) => client(() => steps(10, 1_000)().then(() => Promise.reject(new Error('late'))))(node).catch(() => {}),
    ],
  ])('for an operation that %s', async (_, main) => {
    expect(await decide(main)).toEqual({ status: 'held', runs: 2 });
  });

  test('for an operation that ends within the configured time', async () => {
    const main = busy(client(steps(60, 1_000)));
    expect((await decide(main)).status).toBe('violated');
    expect((await decide(main, { options: { defaultChecks: { hangs: true, within: '1m' } } })).status).toBe('held');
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
  const asking = (timeout, options) =>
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
      { ids: ['a', 'b'], options },
    );

  async function warningsDuring(act) {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    try {
      await inOwnTurn(act);
      return warn.mock.calls.flat().filter((line) => /hangs\.test\.ts:\d+/.test(line));
    } finally {
      warn.mockRestore();
    }
  }

  const search = (scenario) => () =>
    assertHolds(scenario, { seed: '1', schedules: 12, profile: 'partitions', out: newFolder() });

  test('is one warning of a search', async () => {
    expect(await warningsDuring(search(asking()))).toHaveLength(1);
  });

  test('fails a search that opts in, unless the request has a timeout @slow', async () => {
    await expect(inOwnTurn(search(asking(undefined, { defaultChecks: true })))).rejects.toThrow(CHECK);
    expect(await warningsDuring(search(asking(300, { defaultChecks: true })))).toEqual([]);
  });
});
