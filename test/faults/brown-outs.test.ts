import { expect, test } from '@jest/globals';
import { brownOut, defineActor, defineScenario, holds, nemesisOf, profileNamed, run } from '../../sim/index.ts';
import { weakerThan } from '../../sim/search/shrinking/weaken.ts';

function scenarioOf(options, seen = { writes: 0, errors: 0, sampled: [] }) {
  const store = defineActor({
    role: 'server',
    init: () => ({}),
    on: {
      write: () => ++seen.writes,
      bytes: (_state, _payload, ctx) => void seen.sampled.push(ctx.requestFault()),
    },
  });
  function* use(ctx, api) {
    yield* ctx.sleep('1s');
    ctx.send(api, 'bytes', {});
    try {
      yield* ctx.call(api, 'write', {});
    } catch {
      seen.errors++;
    }
  }
  return defineScenario({
    name: 'brown-outs',
    question: 'Do failed requests take effect?',
    duration: '10s',
    recovery: false,
    build({ world }) {
      const api = world.node(world.ref('api'), { actor: store, ...options });
      const start = (_state, ctx) => ctx.spawn(use(ctx, api));
      return [api, world.node(world.ref('app'), { actor: defineActor({ role: 'app', init: () => ({}), start }) })];
    },
    checks: () => [],
    expect: holds(),
  });
}

test.each([
  [{ probability: 0 }, { writes: 1, errors: 0, sampled: [undefined] }],
  [{ probability: 1 }, { writes: 0, errors: 1, sampled: ['rejected'] }],
  [
    { probability: 1, afterEffect: true },
    { writes: 1, errors: 1, sampled: ['failed'] },
  ],
])('a brown-out with %j acts alike on calls and on requests that an actor decodes', (fields, expected) => {
  const seen = { writes: 0, errors: 0, sampled: [] };
  run(scenarioOf({}, seen), { seed: '1', faults: [brownOut({ node: 'api', at: 0, ...fields })] });
  expect(seen).toEqual(expected);
});

test.each(['load', 'mixed'])(
  'the profile %s fails requests after their effect only on a node that throttles',
  (name) => {
    const affected = (options) => {
      const nemesis = nemesisOf(scenarioOf(options));
      const faults = Array.from({ length: 60 }, (_, k) => nemesis.draw(profileNamed(name), '1', k)).flat();
      return new Set(faults.filter(({ afterEffect }) => afterEffect).map(({ node }) => node));
    };
    expect(affected({})).toEqual(new Set());
    expect(affected({ throttles: true })).toEqual(new Set(['api']));
  },
);

test('shrinking tries a rejection instead of a failure after the effect', () => {
  const fields = { node: 'api', at: 0, probability: 1 };
  expect(weakerThan(brownOut({ ...fields, afterEffect: true }), ['api'])).toContainEqual(brownOut(fields));
});
