import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  crash,
  defineActor,
  ms,
  reject,
  run,
  s,
  type LinkTraffic,
  type Scenario,
  type Traffic,
} from '../../sim/index.ts';
import { toyScenario } from '../support/toy-scenario.ts';
import { crash as crashNode } from '../../sim/world/nodes/lifecycle.ts';
import type { TrafficCounts } from '../../sim/world/metrics/traffic.ts';
import { drive, runner } from '../support/bare-world.ts';
import { World } from '../../sim/world/world.ts';

const named = (name: string): Scenario => bundledScenarios.find((one) => one.name === name) as Scenario;
const trafficOf = (scenario: Scenario, options: object = {}): Traffic =>
  run(scenario, { seed: 'traffic', traffic: true, ...options }).traffic as Traffic;

type Counted = Exclude<keyof LinkTraffic, 'from' | 'to'>;
const COUNTED: readonly Counted[] = ['calls', 'answered', 'refused', 'failed', 'timedOut', 'messages', 'lost'];
const sum = (values: readonly number[] = []): number => values.reduce((a, b) => a + b, 0);
const totals = ({ links }: Traffic): readonly unknown[] =>
  links.map((link) => [link.from, link.to, ...COUNTED.map((name) => sum(link[name]))]);

interface Answers {
  good(p: object): object;
  bad(p: object): object;
  torn(p: object): object;
  told(p: object): void;
}

const answering = defineActor<object, Answers>({
  role: 'server',
  init: () => ({}),
  on: {
    good: () => ({}),
    bad: () => {
      throw reject('no');
    },
    torn: () => {
      throw reject('perhaps', 'perhaps', undefined, false);
    },
    told: () => undefined,
  },
});

/**
 * One client makes one call with each outcome, a second apart, and then sends a call and a message to a server that is
 * down.
 */
function oneOfEach(): Traffic {
  const world = new World({ seed: 'each', traffic: { every: '1s' } });
  const server = world.ref<Answers>('server');
  world.node(server, { actor: answering });
  world.node('client', {
    actor: runner(function* (ctx) {
      for (const message of ['good', 'bad', 'torn'] as const) {
        try {
          yield* ctx.call(server, message, {});
        } catch {
          // The traffic statistics count the failure.
        }
        yield* ctx.sleep(s(1));
      }
      ctx.send(server, 'told', {});
      yield* ctx.sleep(s(2));
      ctx.send(server, 'told', {});
      try {
        yield* ctx.call(server, 'good', {}, { timeout: ms(100) });
      } catch {
        // The traffic statistics count the failure.
      }
    }),
  });
  world.at(s(4), { fire: () => void crashNode(world, world.named('server')) });
  drive(world, s(8));
  return (world.traffic as TrafficCounts).toJSON();
}

describe('traffic', () => {
  test('counts each call outcome and each message in the interval in which it happened', () => {
    expect(oneOfEach().links).toEqual([
      {
        from: 'client',
        to: 'server',
        calls: [1, 1, 1, 0, 0, 1],
        answered: [1],
        refused: [0, 1],
        failed: [0, 0, 1],
        timedOut: [0, 0, 0, 0, 0, 1],
        messages: [0, 0, 0, 1, 0, 1],
        // The last message and the last request.
        lost: [0, 0, 0, 0, 0, 2],
      },
    ]);
  });

  test.each(['retry-storm', 'split-brain', 'lost-message'])('does not change the digest of %s @slow', (name) => {
    const scenario = named(name);
    const { seed } = scenario;
    expect(run(scenario, { seed, traffic: true }).digest).toBe(run(scenario, { seed }).digest);
  });

  test('is the same in a recorded run, which counts it by default', () => {
    expect(run(toyScenario, { seed: 'traffic', record: true }).traffic).toEqual(trafficOf(toyScenario));
    expect(run(toyScenario, { seed: 'traffic' }).traffic).toBeUndefined();
  });

  test('has the same totals for any interval length @slow', () => {
    const scenario = named('retry-storm');
    const fine = trafficOf(scenario, { traffic: { every: ms(7) } });
    expect(totals(fine)).toEqual(totals(trafficOf(scenario)));
    expect(fine.every).toBeLessThan(trafficOf(scenario).every);
  });

  test('has no more outcomes than calls', () => {
    for (const { calls, answered, refused, failed, timedOut } of trafficOf(named('retry-storm')).links)
      expect(sum(answered) + sum(refused) + sum(failed) + sum(timedOut)).toBeLessThanOrEqual(sum(calls));
  });

  test('stays within the limit on intervals', () => {
    const { every, links } = trafficOf(toyScenario, { traffic: { every: 1 } });
    expect(Math.max(...links.map(({ calls = [] }) => calls.length))).toBeLessThanOrEqual(4_096);
    expect(s(10) / every).toBeGreaterThan(2_048);
  });

  test('records the phase changes of nodes', () => {
    const faults = [crash({ node: 'server', at: s(3), for: s(1) })];
    const { phases, every } = trafficOf(toyScenario, { faults });
    const server = phases.find(({ node }) => node === 'server');
    expect(server?.changes.map(([, phase]) => phase)).toEqual(['idle', 'busy', 'crashed', 'restarting', 'busy']);
    const [, , crashed] = server?.changes ?? [];
    expect(crashed?.[0]).toBeGreaterThanOrEqual(s(3));
    expect(crashed?.[0]).toBeLessThan(s(3) + 2 * every);
  });

  test('rejects an invalid interval and a misspelt option by name', () => {
    expect(() => trafficOf(toyScenario, { traffic: { every: 0 } })).toThrow('traffic.every');
    expect(() => trafficOf(toyScenario, { traffic: { evry: 5 } })).toThrow('every');
  });
});
