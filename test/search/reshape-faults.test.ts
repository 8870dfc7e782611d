/** A storm whose faults cannot be removed one by one still shrinks to its cause, within the scenario's limits. */
import { expect, test } from '@jest/globals';
import {
  always,
  crash,
  defineActor,
  defineScenario,
  holds,
  investigate,
  ms,
  nemesisOf,
  replay,
} from '../../sim/index.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { reshapeFaults } from '../../sim/search/shrinking/reshape-faults.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';
import redeliver from '../fixtures/protocols/redeliver.ts';

test('a stale cursor needs a few of the 40 faults that found it @slow', () => {
  const params = { fixed: false };
  const { profiles } = nemesisOf(redeliver, params);
  const search = new MixedSearch(redeliver, { seed: '2', params, profiles, strategy: 'alternate' });
  const outcome = search.outcome(276);
  expect(outcome.schedule.length).toBe(40);
  const { finding } = investigate(search.spaceAt(276), outcome, outcome.violated[0]);
  expect(finding.schedule.length).toBeLessThanOrEqual(3);
  expect(replay(redeliver, finding.repro).result.status).toBe('violated');
});

/** Fails if the two servers together miss 60 of the pings, of which each gets one every 10 ms. */
const downtime = defineScenario({
  name: 'downtime',
  question: 'Do the servers miss many pings?',
  duration: '4s',
  build({ world }) {
    const server = defineActor({ role: 'server', init: () => ({}), on: { ping() {} } });
    const servers = ['a', 'b'].map((id) => world.node(id, { actor: server }));
    const pinger = defineActor({
      role: 'client',
      init: () => ({ missed: 0 }),
      start: (_state, ctx) => void ctx.setTimer('tick', '10ms'),
      timers: {
        tick(_state, ctx) {
          ctx.setTimer('tick', '10ms');
          for (const to of servers)
            ctx.spawn(function* () {
              const { ok } = yield* ctx.attempt(ctx.call(to, 'ping', {}, { timeout: '5ms' }));
              if (!ok) ctx.update((state) => void state.missed++);
            });
        },
      },
    });
    return { pinger: world.node('pinger', { actor: pinger }) };
  },
  checks: ({ pinger }) => [always('few are missed', (view) => view.state(pinger).missed < 60)],
  expect: holds(),
});

function reshaped(given) {
  const { topology } = nemesisOf(downtime, {});
  const plan = { setting: { limits: resolveLimits(given, topology, false) }, mix: { length: ms(80) } };
  const faults = schedule(
    Array.from({ length: 8 }, (_, i) => crash({ node: i % 2 ? 'a' : 'b', at: ms(500 + 250 * i), for: '80ms' })),
  );
  const options = { property: 'few are missed', budget: 40, keepsSeed: true };
  return reshapeFaults(new TrialRuns(downtime), plan, { seed: '1', params: {}, faults }, options);
}

test('longer faults replace short ones, and take no two servers down together', () => {
  const { faults, seed } = reshaped({});
  expect([faults.length <= 3, seed]).toEqual([true, '1']);
  for (const [i, fault] of faults.slice(1).entries()) expect(fault.at).toBeGreaterThan(faults[i].at + faults[i].for);
});

test('no fault outgrows the limits', () => {
  const { faults } = reshaped({ maxDuration: '120ms', quietBefore: '500ms', quietAfter: '1600ms' });
  for (const fault of faults) {
    expect(fault.for).toBeLessThanOrEqual(ms(120));
    expect(fault.at).toBeGreaterThanOrEqual(ms(500));
    expect(fault.at + fault.for).toBeLessThanOrEqual(ms(2400));
  }
});
