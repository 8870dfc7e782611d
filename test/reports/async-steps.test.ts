/** The steps of async nodes show the offending values, and say nothing that a restart or a merged step makes untrue. */
import { expect, test } from '@jest/globals';
import { stepsOf } from '../../explain/trace/steps.ts';
import { always, clockOffset, crash, inOwnTurn, pause, run } from '../../sim/index.ts';
import { now, play, sleep } from '../async/play.ts';
import downing from '../fixtures/protocols/downing.ts';

/** Returns the steps of a run that violates `holds`, each with all its lines. */
async function stepsWith(main, holds, setting = {}) {
  const result = await play(main, { record: true, checks: () => [always('it holds', holds)], ...setting });
  expect(result.status).toBe('violated');
  return stepsOf(result).map((step) => ({ ...step, all: [step.text, ...(step.changes ?? [])].join('\n') }));
}

const RESTART = [crash({ node: 'a', at: '2s', for: '1ms' })];

test.each([
  ['before', true],
  ['after', false],
])('a restart loses only what its loading does not restore, if show is called %s it', async (_, isEarly) => {
  class Counter {
    durable = 0;
    volatile = 0;
  }
  const main = async ({ show, storage }) => {
    const counter = new Counter();
    if (isEarly) show(() => counter);
    counter.durable = (await storage.get('durable')) ?? 0;
    show(() => counter);
    await sleep(1000);
    await storage.put('durable', counter.durable + 1);
    Object.assign(counter, { durable: counter.durable + 1, volatile: counter.volatile + 1 });
  };
  const holds = (view) => now() < 3000 || view.state('a')?.durable === view.state('a')?.volatile;
  const steps = await stepsWith(main, holds, { faults: RESTART });
  const restart = steps.find(({ at, kind }) => at > 2_001_000 && kind === 'event');
  expect(restart.changes).toEqual([expect.stringMatching(/^volatile\D+1\D+0$/)]);
  // The first boot is no step.
  expect(steps[0].at).toBeGreaterThan(1_000_000);
});

test('a value that a node reads later is no part of its restart', async () => {
  const main = async ({ show, storage }) => {
    const state = { value: 0 };
    show(() => state);
    await sleep(500);
    state.value = ((await storage.get('value')) ?? 0) + 1;
    await storage.put('value', state.value);
  };
  const steps = await stepsWith(main, (view) => view.state('a')?.value !== 2, { faults: RESTART });
  const changes = steps.flatMap(({ all }) => /value: (\d → \d)/.exec(all)?.[1] ?? []);
  expect(changes).toEqual(['0 → 1', '1 → 0', '0 → 2']);
});

test('the elements that differ are shown with their writers, however long ago those were', async () => {
  class Replica {
    log = [];
    isDone = false;
  }
  const main = async ({ id, show }) => {
    const replica = new Replica();
    show(() => replica);
    for (let n = 0; n < 40; n++)
      await sleep(50).then(() => replica.log.push({ n, value: n === 3 ? `${id}-own` : 'same' }));
    replica.isDone = true;
  };
  const holds = (view) => {
    const [a, b] = ['a', 'b'].map((id) => view.state(id));
    return !a?.isDone || !b?.isDone || a.log.every(({ value }, i) => value === b.log[i].value);
  };
  const steps = await stepsWith(main, holds, { ids: ['a', 'b'] });
  for (const id of ['a', 'b'])
    expect(steps.filter(({ node, all }) => node === id && all.includes(`{n: 3, value: ${id}-own}`))).not.toEqual([]);
  expect(steps.at(-1).text).toContain('a.log[3].value = a-own');
});

test('of a table, only the entry that the message names is shown, with its writer on each node', async () => {
  const main = async ({ id, show }) => {
    const state = { outcomes: {} };
    show(() => state);
    for (let n = 1; n <= 30; n++) {
      await sleep(id === 'a' ? 50 : 49);
      state.outcomes[`tx${n}`] = n === 30 && id === 'b' ? 'abort' : 'commit';
    }
  };
  const holds = (view) => {
    const [a, b] = ['a', 'b'].map((id) => view.state(id)?.outcomes ?? {});
    const disputed = Object.keys(a).find((tx) => (b[tx] ?? a[tx]) !== a[tx]);
    return disputed === undefined || `${disputed} has two outcomes`;
  };
  const steps = await stepsWith(main, holds, { ids: ['a', 'b'] });
  expect(new Set(steps.at(-1).text.match(/tx\d+/g))).toEqual(new Set(['tx30']));
  const writers = steps.slice(0, -1).filter(({ all }) => all.includes('outcomes.tx30 ='));
  expect(writers.map(({ node }) => node)).toEqual(['b', 'a']);
});

test('a value that the violation replaces is shown with its writer', async () => {
  const main = async ({ show }) => {
    const state = { mode: 'serving', ticks: 0 };
    show(() => state);
    for (let n = 1; n <= 60; n++) {
      await sleep(20);
      state.ticks++;
      if (n % 5 === 0 && n <= 25) state.mode = n === 25 ? 'gone' : n % 2 === 0 ? 'serving' : 'frozen';
    }
    state.mode = 'revived';
  };
  const steps = await stepsWith(main, (view) => view.state('a')?.mode !== 'revived');
  expect(steps.map(({ all }) => all).join()).toMatch(/→ gone[^]*gone → revived/);
});

test('a check that calls a method of an instance with private fields still gets its reads', async () => {
  class Account {
    balance = 1;
    #least = 0;
    isSolvent() {
      return this.#least === 0;
    }
  }
  const main = async ({ show }) => {
    const account = new Account();
    show(() => account);
    await sleep(100).then(() => (account.balance = -4));
  };
  const steps = await stepsWith(main, (view) => !view.state('a').isSolvent?.() || view.state('a').balance > 0);
  expect(steps.at(-1).text).toContain('a.balance = -4');
});

test('a merged step names all its senders', async () => {
  const faults = [pause({ id: 'F2', node: 'a', at: '7s', for: '1s' })];
  const steps = stepsOf(await inOwnTurn(() => run(downing, { seed: '2/r1', faults, noise: 'nominal', record: true })));
  const merged = steps.filter(({ changes = [] }) => changes.some((line) => /^\d+ times/.test(line)));
  const sendersOf = ({ text, changes }) =>
    [/ from (\w)/.exec(text)[1], ...(changes.at(-1).match(/\b[a-d]\b/g) ?? [])].sort();
  expect(merged.map(sendersOf)).toEqual([['b', 'c', 'd'], ['a']]);
});

test.each([
  ['nothing', {}],
  ['the request', { request: (n) => n }],
  ['the stored value', { stored: (n) => n }],
  ['a message', { sent: (n) => n }],
])('a merged step says whether the values of its events vary, if %s differs', async (name, differing) => {
  const { request = () => 0, stored = () => 0, sent = () => 0 } = differing;
  const main = async ({ id, call, send, listen, show, storage }) => {
    if (id === 'b') {
      listen({ progress() {} });
      for (let n = 1; n <= 8; n++) await sleep(300).then(() => call('a', 'save', request(n)).catch(() => {}));
      return;
    }
    const state = { saved: (await storage.get('first')) === undefined ? 0 : 100 };
    show(() => state);
    listen({
      async save() {
        await storage.get('second');
        const saving = storage.put('first', stored(state.saved));
        send('b', 'progress', sent(state.saved));
        await saving;
        await storage.put('second', true);
        state.saved++;
      },
    });
  };
  const ids = ['a', 'b'];
  const { trace } = await play(main, { ids, record: true });
  const secondWrite = trace.at.filter((_, i) => trace.kinds[trace.kind[i]] === 'write')[1];
  const faults = [crash({ node: 'a', at: secondWrite + 1, for: '1ms' })];
  const steps = await stepsWith(main, (view) => view.state('a')?.saved !== 106, { ids, faults });
  const merged = steps.filter(({ all }) => /stores first[^]*\d+ times/.test(all));
  expect(merged.map(({ all }) => all.includes('values vary'))).toEqual([name !== 'nothing']);
});

test('a payload is not attributed to a receiver that has got another', async () => {
  const main = async ({ id, peers, listen, send, show }) => {
    const state = { isSent: false };
    show(() => state);
    listen(() => {});
    if (id !== 'a') return;
    await sleep(100);
    for (const peer of peers) send(peer, 'put', { owner: `${peer}-1` });
    state.isSent = true;
  };
  const steps = await stepsWith(main, (view) => !view.state('a')?.isSent, { ids: ['a', 'b', 'c'] });
  expect(steps[0].all).toMatch(/\{owner: (.)-1\} to \1, \D+ to (?!\1)[bc]$/m);
});

test('a step shows the first reading that a needed clock fault has changed, and a change is visible', async () => {
  const main = async ({ show }) => {
    const state = { stamp: 0, load: 391.2 };
    show(() => state);
    const stamps = [];
    for (let n = 0; n < 30; n++) await sleep(100).then(() => stamps.push(now()));
    Object.assign(state, { stamp: Math.max(...stamps), load: 391.4 });
  };
  const faults = [clockOffset({ node: 'a', by: '1h', at: '1050ms', for: '500ms' })];
  const steps = await stepsWith(main, (view) => !(view.state('a')?.stamp > 5000), { faults });
  expect(steps.filter(({ kind, all }) => kind === 'event' && all.includes('wall clock')).map(({ at }) => at)).toEqual([
    1_100_000,
  ]);
  expect(steps.map(({ all }) => all).join()).toContain('391.2 → 391.4');
});
