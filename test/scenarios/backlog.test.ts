/** Correct designs that end a run with a backlog hold, and report the backlog as pending. */
import { expect, test } from '@jest/globals';
import { bandwidth, nemesisOf, pause, run, s, trafficSpike, type Fault, type Scenario } from '../../sim/index.ts';
import { restrictionsOf } from '../../sim/search/strategies/restrictions.ts';
import { bundledScenarios } from '../../scenarios/index.ts';

const named = (name: string): Scenario => bundledScenarios.find((one) => one.name === name) as Scenario;

/** Pauses a node until after the run has ended, so that its input builds up. */
const stalls = (node: string, at: number): Fault => pause({ node, at: s(at), for: s(60) });

test.each<[string, readonly Fault[]]>([
  ['slow-webhook-idempotent', [trafficSpike({ nodes: '*', at: s(8), for: s(2), factor: 150 })]],
  ['dual-write-outbox', [stalls('billing', 4), stalls('relay', 6)]],
  ['event-handler-idempotent', [stalls('shipping', 2)]],
  ['stream-window-checkpoints', [stalls('worker1', 6)]],
  // Events arrive after their windows have closed, until the run ends.
  [
    'stream-window-checkpoints',
    [bandwidth({ from: ['device1', 'device2'], to: '*', at: s(2), for: s(9), bytesPerSecond: 5_000 })],
  ],
  ['chat-sequence-numbers', [stalls('delivery', 8), stalls('notices', 8)]],
])('%s reports its backlog as pending @slow', (name, faults) => {
  const { verdicts } = run(named(name), { seed: 'backlog', faults });
  expect(verdicts.filter(({ status }) => status === 'violated')).toEqual([]);
  expect(verdicts.some(({ status, pending = 0 }) => status === 'held' && pending > 0)).toBe(true);
});

test.each([
  'event-handler-idempotent',
  'chat-sequence-numbers',
  'webhook-reliable',
  'slow-webhook-idempotent',
  'dual-write-outbox',
])('%s claims to tolerate traffic spikes', (name) => {
  const nemesis = nemesisOf(named(name));
  expect(restrictionsOf(nemesis, nemesis.profiles).exemptRoles['client'] ?? []).not.toContain('load');
});
