/** Scenarios whose events have known times. */
import { always, defineScenario, holds, ms } from '../../sim/index.ts';

/** Returns an actor that calls `act` at every multiple of `gap`, with the number of its ticks. */
export const ticker = (act = (_ctx, _ticks) => {}, gap = ms(10)) => ({
  role: 'server',
  init: () => ({ ticks: 0 }),
  start: (_state, ctx) => ctx.setTimer('tick', gap),
  timers: {
    tick(state, ctx) {
      ctx.setTimer('tick', gap);
      act(ctx, ++state.ticks);
    },
  },
});

export const idle = (more = {}) => ({ role: 'server', init: () => ({}), ...more });

/** Returns a scenario of 100 ms with a node for each actor. `prepare` receives each of its worlds. */
export const scenarioOf = (actors, { prepare = (_world) => {}, ...more } = {}) =>
  defineScenario({
    name: 'ticking',
    question: 'Do the nodes tick?',
    duration: ms(100),
    build({ world }) {
      for (const [id, actor] of Object.entries(actors)) world.node(id, { actor });
      prepare(world);
      return {};
    },
    checks: () => [always('safe', () => true)],
    expect: holds(),
    ...more,
  });

/** Returns a check whose status `statusOf` decides at the end of the run. */
export const finalCheck = (name, statusOf, callbacks = {}) => ({
  name,
  kind: 'always',
  promise: name,
  needsHistory: false,
  begin: (view) => ({
    finish() {
      const status = statusOf(view);
      const witness = { sentence: name, at: view.now, operations: [], nodes: [] };
      return { check: name, kind: 'always', status, message: name, ...(status === 'violated' && { witness }) };
    },
    ...callbacks,
  }),
});

export function errorOf(act) {
  try {
    act();
  } catch (error) {
    return error;
  }
  return undefined;
}
