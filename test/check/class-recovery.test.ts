import { expect, test } from '@jest/globals';
import { defineActor, defineScenario, goodputRecovers, holds, pause, run, s } from '../../sim/index.ts';

test.each([
  ['precondition-failed', 'held'],
  ['unavailable', 'violated'],
])('if every compare-and-set after a fault fails with %s, recovery is %s', (error, status) => {
  const send = (state, ctx) => {
    const f = ++state.sent % 5 === 0 ? 'cas' : 'read';
    const wasPaused = ctx.trueTime > state.sent * 20_000;
    const id = ctx.invoked({ f });
    if (f === 'cas' && wasPaused) ctx.completed(id, 'fail', error);
    else ctx.completed(id, 'ok');
    ctx.setTimer('send', '20ms');
  };
  const client = defineActor({ role: 'client', init: () => ({ sent: 0 }), start: send, timers: { send } });
  const scenario = defineScenario({
    name: 'cas',
    question: 'Does it recover?',
    duration: s(15),
    build: ({ world }) => void world.node('client', { actor: client }),
    faults: () => [pause({ node: 'client', at: '5s', for: '100ms' })],
    checks: () => [goodputRecovers({ within: '2s', share: 0.5 })],
    expect: holds(),
  });
  expect(run(scenario, { seed: '1' }).verdicts[0].status).toBe(status);
});
