/** The regression test of a finding whose shrunk faults fail only in the world that shrinking has simplified. */
import { expect, test } from '@jest/globals';
import { regressionOf } from '../../reports/search/regression-text.ts';
import * as orrery from '../../sim/index.ts';

const { always, crash, defineActor, defineScenario, holds, investigate, profileNamed, run, SearchSpace } = orrery;

const server = defineActor({ role: 'server', init: () => ({}), on: { ping: () => ({}) } });
const clientOf = (to) =>
  defineActor({
    role: 'client',
    init: () => ({}),
    start: (_state, ctx) => ctx.spawn(pings(ctx, to)),
  });

function* pings(ctx, to) {
  for (let i = 0; i < 10; i++) {
    yield* ctx.sleep('50ms');
    const operation = ctx.invoked({ f: 'ping' });
    yield* ctx.call(to, 'ping', {}, { timeout: '40ms' });
    ctx.completed(operation, 'ok');
  }
}

/** The check fails if `a` and `b` are down together after two operations. If `isFragile` is true of the operations, `a` alone is enough. */
const scenarioWith = (isFragile) =>
  defineScenario({
    name: 'pair',
    question: 'Is one of the pair up?',
    duration: '4s',
    recovery: false,
    build({ world }) {
      const [a, b, , , target] = ['a', 'b', 'c', 'd', 'target'].map((id) => world.node(id, { actor: server }));
      world.node('client', { actor: clientOf(target) });
      return { a, b };
    },
    checks: ({ a, b }) => [
      always(
        'up',
        (view) =>
          view.operations.length < 2 ||
          view.state(a) !== undefined ||
          (view.state(b) !== undefined && !isFragile(view.operations)),
      ),
    ],
    expect: holds(),
  });

function findingOf(scenario) {
  const faults = ['c', 'b', 'a', 'd'].map((node, i) => crash({ node, at: `${1000 + 10 * i}ms`, for: '1s' }));
  const { seed, schedule } = run(scenario, { seed: 'drawn', faults });
  const space = new SearchSpace(scenario, { seed: 's', profile: profileNamed('crashes') });
  return investigate(space, { index: 0, seed, schedule, violated: ['up'], ways: [''] }, 'up').finding;
}

const isLight = (operations) => operations.length < 10;
const isSteady = (operations) => new Set(operations.map((one) => one.completedAt - one.invokedAt)).size === 1;

test.each([
  ['load', 'latencies', isLight],
  ['latencies', 'load', isSteady],
])(
  'if the shrunk faults depend on the %s, the test has the fewest that fail when pasted',
  (cause, other, isFragile) => {
    const scenario = scenarioWith(isFragile);
    const finding = findingOf(scenario);
    const { advice, lines } = regressionOf(finding);
    const pasted = new Function('crash', `return { ${lines.join('\n')} }`)(crash);
    const statusWith = (faults) => run(scenario, { seed: pasted.seed ?? scenario.seed, faults }).status;
    expect(finding.schedule).toHaveLength(1);
    expect(statusWith(orrery.parseSchedule(finding.schedule))).toBe('held');
    expect(pasted.faults().map(({ node }) => node)).toEqual(['b', 'a']);
    expect(statusWith(pasted.faults())).toBe('violated');
    expect(advice).toContain(cause);
    expect(advice).toContain("{ crash } from 'orrery'");
    expect(advice).not.toContain(other);
  },
);

test('a test with the shrunk faults needs no explanation', () => {
  const { regression, schedule } = findingOf(scenarioWith(() => false));
  expect(regression).toEqual({ faults: schedule });
});
