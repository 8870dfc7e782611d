/** A pass needs evidence: the fields of each check exist, each listed fault hits, and a search has the scenario's own run. */
import { describe, expect, test } from '@jest/globals';
import { searchOutline } from '../../reports/search/search-outline.ts';
import { runOutline } from '../../reports/model/run-outline.ts';
import {
  always,
  asyncNodes,
  clockStep,
  converges,
  crash,
  defineScenario,
  explore,
  finalState,
  holds,
  inOwnTurn,
  linkDelay,
  profileNamed,
  run,
  violates,
} from '../../sim/index.ts';
import { orreryMatchers } from '../../testing/index.ts';
import { runDesign } from '../support/run-design.ts';

const IDS = ['a', 'b'];
const states = (view) => IDS.flatMap((id) => view.state(id) ?? []);
const reasonsOf = ({ verdicts }) => verdicts.flatMap(({ reason }) => reason ?? []);

/** Each node applies `tick` to its state ten times, and `a` then tells `b`. */
function ticking({ init = () => ({ n: 0 }), tick = (state) => void state.n++, recover = init, ...rest } = {}) {
  return defineScenario({
    name: 'ticking',
    question: 'Is there evidence?',
    duration: '1s',
    expect: holds(),
    build({ world }) {
      const timers = {
        tick(state, ctx) {
          tick(state);
          if (state.n < -1) state.corrupt = true;
          if (ctx.self.id === 'a') ctx.send(world.ref('b'), 'ticked', {});
          ctx.setTimer('tick', '95ms');
        },
      };
      const start = (_, ctx) => ctx.setTimer('tick', '95ms');
      const actor = { role: 'peer', init, recover, start, timers, on: { ticked() {} } };
      for (const id of IDS) world.node(id, { actor });
    },
    checks: () => [always('counts', (view) => states(view).every(({ n }) => n >= 0))],
    ...rest,
  });
}

function outlineOf(scenario, profile = 'pauses') {
  const search = explore(scenario, { seed: '1', profile: profileNamed(profile), count: 4 });
  let step = search.next();
  while (!step.done) step = search.next();
  return searchOutline({ summary: step.value, findings: step.value.findings.map((finding) => ({ finding })) });
}

describe('a check that reads', () => {
  class Lock {
    isHeld = false;
    #turns = 0;
    turn() {
      this.isHeld = ++this.#turns === 3;
    }
  }
  const init = () => ({
    n: 0,
    lock: new Lock(),
    table: {},
    jobs: new Map([[1, { done: false }]]),
    box: Object.freeze({ size: 1 }),
  });
  const isHeld = (state) => state.lock.isHeId;
  function tick(state) {
    state.n++;
    state.lock.turn();
    state.table = state.n === 3 ? { ...state.table, draft: true } : {};
  }
  const key = 'secret';

  test.each([
    ['a misspelt field', 'held', (state) => state.held],
    ['a misspelt field of an instance', 'held', (state) => state.lock.held],
    ['a misspelt field by destructuring', 'owner', ({ lock: { owner } }) => owner],
    ['a misspelt field in a helper', 'isHeId', (state) => isHeld(state)],
    ['a misspelt field in a helper, beside an index', 'isHeId', (state) => isHeld([state][0])],
    [
      'a misspelt field of the values of a map',
      'isDone',
      (state) => [...state.jobs.values()].some((job) => job.isDone),
    ],
    ['the length of a map', 'length', (state) => state.jobs.length > 1],
    ['a misspelt field of a frozen object', 'count', (state) => state.box.count > 1],
    ['a misspelt flag', 'corupt', (state) => state.corupt],
    ['a flag that its node rightly never sets', undefined, (state) => state.corrupt],
    ['a field that existed earlier', undefined, (state) => state.table.draft === false],
    ['an absent entry of a table', undefined, (state) => state.table[key]],
    ['an absent entry of a map', undefined, (state) => state.jobs.get(2)?.done],
    ['a field that exists', undefined, (state) => state.lock.isHeld && state.n !== 3],
  ])('%s lacks the field %s', (_, field, isBad) => {
    // The text of the predicate matters, so it must contain that of `isBad`.
    const predicate = Object.assign((view) => !states(view).some(isBad), { toString: () => String(isBad) });
    const [verdict] = run(ticking({ init, tick, checks: () => [always('c', predicate)] })).verdicts;
    const undecided = { status: 'undecided', reason: 'missing-field', message: expect.stringContaining(field ?? '') };
    expect(verdict).toMatchObject(field === undefined ? { status: 'held' } : undecided);
  });

  const checks = () => [finalState('c', (view) => !view.state('a').count)];

  test('a missing field leaves a search undecided, and fails a property', () => {
    expect(outlineOf(ticking({ checks })).status).toBe('undecided');
    expect(orreryMatchers.toHold(run(ticking({ checks }), { seed: 'other', faults: [] })).pass).toBe(false);
  });

  test('a missing field passes if that is intended', () => {
    expect(run(ticking({ checks, intended: { 'missing-field c': 'It is optional' } })).status).toBe('held');
  });

  const whole = (view) => IDS.map((id) => ({ replica: id, state: view.state(id) }));
  const misspelt = (view) => IDS.map((id) => ({ replica: id, state: view.state(id).valeu }));

  test.each([
    ['replicas that show nothing', false, whole, 'undecided'],
    ['a misspelt field of replicas', true, misspelt, 'undecided'],
    ['replicas that are empty', true, whole, 'held'],
  ])('%s', async (_, shows, compared, status) => {
    const scenario = ticking({
      duration: '2s',
      build: ({ world }) => asyncNodes(world, 'replica', IDS, (node) => void (shows && node.show(() => ({})))),
      checks: () => [converges({ states: compared })],
    });
    expect((await inOwnTurn(() => run(scenario))).status).toBe(status);
  });
});

describe('a fault', () => {
  const unused = linkDelay({ from: 'b', to: 'a', extra: '10ms', at: '100ms', for: '500ms' });
  const used = linkDelay({ from: 'a', to: 'b', extra: '10ms', at: '100ms', for: '500ms' });

  test.each([
    ['hits a message', [used], []],
    ['hits nothing', [unused], ['fault-missed']],
    ['is one of two on the same role, of which one hits', [used, unused], []],
    ['moves a clock that the node rightly never reads', [clockStep({ node: 'a', by: '1s', at: '100ms' })], []],
  ])('that the scenario lists and that %s has the gaps %j', (_, faults, reasons) => {
    expect(reasonsOf(run(ticking({ faults: () => faults })))).toEqual(reasons);
    expect(outlineOf(ticking({ faults: () => faults })).status).toBe(reasons.length > 0 ? 'undecided' : 'passed');
  });

  test('that is generated need not hit', () => {
    expect(run(ticking(), { faults: [unused] }).status).toBe('held');
  });

  test.each(['fault-missed F1', 'fault-without-effect F1', 'fault-missed'])('may miss with the key %s', (key) => {
    expect(run(ticking({ faults: () => [unused], intended: { [key]: 'It is idle' } })).status).toBe('held');
  });
});

describe('the own run of a scenario', () => {
  const forgetful = { recover: () => ({ n: -1 }), faults: () => [crash({ node: 'b', at: '300ms', for: '10ms' })] };

  test('fails a search whose profile lacks its fault', () => {
    expect(outlineOf(ticking(forgetful))).toMatchObject({ status: 'failed', findings: [{ check: 'counts' }] });
  });

  test('is no finding if the scenario expects its violation', () => {
    expect(outlineOf(ticking({ ...forgetful, expect: violates('counts') })).status).toBe('passed');
  });
});

test('a run without checks is a measurement, which does not pass a test', () => {
  const result = run(ticking({ checks: undefined }));
  expect([runOutline({ result }).status, orreryMatchers.toHold(result).pass]).toEqual(['completed', false]);
  const smoke = ticking({ checks: undefined, intended: { 'no-checks': 'It only looks for exceptions' } });
  expect(orreryMatchers.toHold(run(smoke)).pass).toBe(true);
});

test.each([
  [{ 'lost-wrok db': 'x' }, 'lost-work'],
  [{ 'lost-work db': '' }, 'reason'],
  [['lost-work'], 'an object'],
])('intended: %j is rejected', (intended, text) => {
  expect(() => ticking({ intended })).toThrow(text);
});

describe('recovery', () => {
  /** A client reads from a server every 100 ms, until `until`. */
  const serving = ({ until = Infinity, ...rest }) =>
    ticking({
      duration: '6s',
      checks: undefined,
      build({ world }) {
        const server = world.node('server', { actor: { role: 'server', init: () => ({}), on: { read: () => 1 } } });
        function* load(ctx) {
          for (let sent = 0; sent < until * 10; sent++) {
            const invocation = ctx.invoked({ f: 'read' });
            const { ok } = yield* ctx.attempt(ctx.call(server, 'read', {}, { timeout: '10ms' }));
            ctx.completed(invocation, ok ? 'ok' : 'info');
            yield* ctx.sleep('100ms');
          }
        }
        world.node('user', {
          actor: { role: 'client', init: () => ({}), start: (_, ctx) => void ctx.spawn(load(ctx)) },
        });
      },
      faults: () => [crash({ node: 'server', at: '3s', for: '1s' })],
      ...rest,
    });

  test.each([
    ['is not mentioned if the run is too short for the default check', {}, []],
    ['is decided by a longer run if the scenario states it', { recovery: '3s' }, ['held']],
    ['is undecided if the load ends before the stated deadline', { recovery: '3s', until: 3.5 }, ['undecided']],
    [
      'is undecided under a lasting outage',
      { duration: '20s', faults: () => [crash({ node: 'server', at: '5s' })] },
      ['undecided'],
    ],
  ])('%s', (_, options, statuses) => {
    const { verdicts, diagnostics } = run(serving(options));
    expect([verdicts.map(({ status }) => status), diagnostics]).toEqual([statuses, []]);
  });
});

describe('a design', () => {
  const design = ({
    users = 'reads: 50%',
    fault = 'crash: api.1, at: 2s, for: 1s',
    checks = 'availability: 50%',
    more = '',
  }) =>
    runDesign(`duration: 8s
components:
  users: { type: clients, rate: 20/s, keys: 4, until: 5s, calls: lb, ${users} }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2, calls: db }
  db: { type: kv store }
  idle: { type: server }
faults: [{ ${fault} }]
checks: { ${checks} }
${more}`);

  test.each([
    ['a fault during the load', {}, []],
    ['a fault after the load', { fault: 'crash: api.1, at: 7s' }, ['fault-missed']],
    ['a fault on stored data after the load', { fault: 'restart: db, at: 7s', checks: 'writes: never lost' }, []],
    ['a fault on an unused component', { fault: 'crash: idle, at: 2s, for: 1s' }, ['fault-missed']],
    ['reads and writes', { checks: 'reads: never stale' }, []],
    ['reads without a write', { users: 'reads: 100%', checks: 'reads: never stale' }, ['nothing-to-evaluate']],
  ])('with %s has the right gaps', (_, parts, reasons) => {
    const result = design(parts);
    expect([result.status, reasonsOf(result)]).toEqual([reasons.length === 0 ? 'held' : 'undecided', reasons]);
  });

  test('has no warning about a fault that is intended to miss', () => {
    const result = design({
      fault: 'slow: idle, by: 2x, at: 2s',
      more: 'intended: { fault-missed F1: It is a spare. }',
    });
    expect(runOutline({ result })).toMatchObject({ status: 'passed', warnings: [] });
  });
});
