/** A ledger that has forgotten a request must repeat the run if anything about that request changes. */
import { expect, test } from '@jest/globals';
import { RunLedger } from '../../../design/ledger/run-ledger.ts';

const REQUESTS = 2_200;
const FIRST = 'users-0';
const SERVED = ['sent', 'arrived', 'replied', 'succeeded'];

/** Reports calls of `users` to `mail`. The first has the events `first`, and the others succeed. */
function scriptedRun({ first = SERVED, ...options }) {
  const mail = { id: 'mail', life: 0 };
  const run = { effects: [], isRepeated: false };
  const calls = {};
  let observe;
  let file;
  const view = {
    now: 0,
    end: REQUESTS,
    faults: [],
    nodes: [{ id: 'users' }, mail],
    node: () => mail,
    observe: (_node, observer) => (observe = observer),
    follow(read) {
      file = read;
      return () => true;
    },
    get operations() {
      run.isRepeated = true;
      return [];
    },
  };
  const effects = (_view, idOf = String) => run.effects?.map(idOf);
  const account = { name: 'mail', unit: 'effects', nodes: [mail], effects, ...options };
  const ledger = new RunLedger(view, [account]);
  ledger.isChecked = true;
  run.balance = () => ledger.balanceOf(account);
  run.report = (operation, events) => {
    calls[operation] ??= { callerNode: view.nodes[0], to: mail, message: 'ask', payload: { op: 'write', operation } };
    for (const event of events) observe(event, calls[operation], view.now);
    if (events.includes('replied')) run.effects.push(operation);
  };
  for (; view.now < REQUESTS; view.now++) {
    const input = `users-${view.now}`;
    const events = input === FIRST ? first : SERVED;
    run.report(input, events);
    file({ client: 'users', input, outcome: events === SERVED ? 'ok' : 'info', invokedAt: view.now });
  }
  return run;
}

const FAILED = { first: ['sent', 'failed'] };
const KEPT_APART = { keepers: [{ id: 'db' }] };

test.each([
  ['nothing', false, {}, () => {}],
  ['a late call', true, {}, (run) => run.report(FIRST, ['sent'])],
  ['a call that no client caused', false, {}, (run) => run.report('cron-1', SERVED)],
  ['a repeated effect', true, {}, (run) => run.effects.push(FIRST)],
  ['an effect with another key', false, {}, (run) => run.effects.push(`${FIRST}/1`)],
  ['a second effect where one is allowed', true, { perRequest: true }, (run) => run.effects.push(`${FIRST}/1`)],
  ['an effect in an alternative', true, { alternatives: [() => [FIRST]] }, () => {}],
  ['the loss of the latest effect', true, {}, (run) => run.effects.pop()],
  ['no loss in a separate store', false, KEPT_APART, () => {}],
  ['an early loss in a separate store', true, KEPT_APART, (run) => run.effects.shift()],
  ['a failed request', false, FAILED, () => {}],
  ['the late arrival of a failed request', true, FAILED, (run) => run.report(FIRST, ['arrived'])],
  ['a failed request to a component that ends down', true, FAILED, (run) => delete run.effects],
])('after %s, the run is repeated: %p', (_name, isRepeated, options, change) => {
  const run = scriptedRun(options);
  change(run);
  expect(run.balance().items.length).toBeLessThan(REQUESTS - 500);
  expect(run.isRepeated).toBe(isRepeated);
});

test('forgotten work is unknown, not done, if its component ends down', () => {
  const run = scriptedRun({});
  delete run.effects;
  expect([run.balance().count('unknown'), run.isRepeated]).toEqual([REQUESTS, false]);
});

test.each([
  ['sent failed', false],
  ['sent arrived failed', true],
  ['sent arrived replied failed', true],
])('a failed request is remembered only if it may have had an effect: %s', (events, isKept) => {
  const { items } = scriptedRun({ first: events.split(' ') }).balance();
  expect(items.some(({ key }) => key === FIRST)).toBe(isKept);
});
