import { describe, expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import {
  requestMix,
  blueGreen,
  client,
  loadBalancer,
  openLoop,
  rollout,
  roundRobin,
  stepWeights,
  trafficCanary,
  trafficSplit,
  versionedServer,
  type ComponentResponse,
  type ComponentRequest,
  type RolloutState,
  type TrafficSplitState,
} from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

const userOf = (_message: string, ask: ComponentRequest) => (ask.operation as string).split('-')[0] as string;

/** Builds two sides of three servers behind a traffic split, and ten users at ten requests per second each. */
function service(versions, options = {}, isSpare = true) {
  const world = newWorld();
  const side = (name: string, spare: boolean) => {
    const servers = [1, 2, 3].map((i) =>
      world.node(`${name}${i}`, { actor: versionedServer({ versions, version: 'old', startUp: s(1), spare }) }),
    );
    const actor = loadBalancer({ backends: servers, policy: roundRobin(), attempts: 1 });
    return { servers, balancer: world.node(`${name}-balancer`, { actor }) };
  };
  const live = side('live', false);
  const next = side('next', isSpare);
  const sides = { live: live.balancer, next: next.balancer };
  const split = world.node('split', { actor: trafficSplit({ sides, ...options }) });
  for (let i = 1; i <= 10; i++) {
    const workload = openLoop({ gap: ms(100) });
    world.node(`u${i}`, {
      actor: client({ ...requestMix({ sideEffects: true }), target: split, workload, timeout: s(1) }),
    });
  }
  const versionsOf = ({ servers }) => servers.map(({ id }) => world.named(id).state.version);
  const sum = (name: string, of = 10) =>
    Array.from({ length: of }, (_, i) => world.metrics.counter(`u${i + 1}`, name).value).reduce((a, b) => a + b);
  const seen = () => (world.named('split').state as TrafficSplitState).seen;
  return { world, split, live, next, versionsOf, sum, seen };
}

/** Runs a release and returns its stage and the versions on both sides at each of these seconds. */
function released(strategyOf, versions, seconds, options = {}) {
  const at = service(versions, options);
  const strategy = strategyOf({ split: at.split, servers: at.next.servers });
  const plan = { servers: at.live.servers, from: 'old', to: 'new', at: s(1), strategy };
  at.world.node('release', { actor: rollout(plan) });
  const stages = seconds.map((second) => {
    drive(at.world, s(second));
    const { stage } = at.world.named('release').state as RolloutState;
    return [stage, at.versionsOf(at.live)[0], at.versionsOf(at.next)[0]];
  });
  return { ...at, stages };
}

const GOOD = { old: {}, new: {} };
const BAD = { old: {}, new: { errorRate: 0.3 } };

describe('blue-green', () => {
  const analysis = { interval: s(5) };

  test('switches all traffic at once and stops the old version after keepWarm', () => {
    const { stages, sum } = released((sides) => blueGreen(sides), GOOD, [10, 40]);
    expect(stages).toEqual([
      ['rolling', 'old', 'new'],
      ['done', '', 'new'],
    ]);
    expect(sum('fail')).toBe(0);
  });

  test('rolls back with one message if requests fail', () => {
    const { stages, seen } = released((sides) => blueGreen({ ...sides, analysis }), BAD, [9, 60]);
    expect(stages).toEqual([
      ['taking back', 'old', 'new'],
      ['taken back', 'old', ''],
    ]);
    // From the switch, after about a second, to the first measurement: five seconds at 100 requests per second.
    expect(seen().next.served).toBeGreaterThan(450);
    expect(seen().next.served).toBeLessThan(550);
  });

  test('changes nothing if the new version never becomes ready', () => {
    const pace = { progressDeadline: s(5), rollBack: true, keepWarm: 0 };
    const { stages, seen } = released(
      (sides) => blueGreen({ ...sides, ...pace }),
      { old: {}, new: { getsReady: false } },
      [20],
    );
    expect([stages, seen().next.served]).toEqual([[['taken back', 'old', '']], 0]);
  });
});

describe('[A13d] a canary that gets a growing share of the requests', () => {
  test('uses the same weights as Flagger', () => {
    expect(stepWeights(20, 50)).toEqual([20, 40, 60]);
    expect(stepWeights(2, 50)).toHaveLength(25);
    expect(() => stepWeights(0, 50)).toThrow('trafficCanary.stepWeight');
  });

  const canary = (own) => (sides) => trafficCanary({ ...sides, interval: s(10), stepWeight: 10, ...own });

  test('passes after interval · maxWeight / stepWeight', () => {
    // The canary is ready after 2 s. The rollout's own servers start to change once it has passed.
    const { stages } = released(canary({ maxWeight: 50 }), GOOD, [50, 70]);
    expect(stages).toEqual([
      ['rolling', 'old', 'new'],
      ['done', 'new', ''],
    ]);
  });

  test('is rolled back after interval · threshold', () => {
    const { stages } = released(canary({ threshold: 3 }), BAD, [31, 35]);
    expect(stages).toEqual([
      ['rolling', 'old', 'new'],
      ['taken back', 'old', ''],
    ]);
  });

  test('continues after a crash of the split resets its counts', () => {
    const at = service(GOOD);
    const strategy = trafficCanary({ split: at.split, servers: at.next.servers, interval: s(10), stepWeight: 25 });
    const plan = { servers: at.live.servers, from: 'old', to: 'new', at: s(1), strategy };
    at.world.node('release', { actor: rollout(plan) });
    drive(at.world, s(20));
    crash(at.world, at.world.named('split'));
    restart(at.world, at.world.named('split'));
    drive(at.world, s(40));
    expect((at.world.named('release').state as RolloutState).stage).toBe('done');
  });

  test('is rolled back on the other servers even while a canary is down', () => {
    const at = service({ old: {}, new: {} });
    const pace = { interval: s(2), maxWeight: 10, progressDeadline: s(5), rollBack: true };
    const strategy = trafficCanary({ split: at.split, servers: at.next.servers, ...pace });
    const plan = { servers: at.live.servers, from: 'old', to: 'new', at: s(1), strategy };
    at.world.node('release', { actor: rollout(plan) });
    drive(at.world, s(4) + ms(600));
    // Promotion has started: the first of the rollout's own servers is changing, and one server does not restart.
    crash(at.world, at.world.named('live2'));
    crash(at.world, at.world.named('next1'));
    drive(at.world, s(15));
    restart(at.world, at.world.named('live2'));
    drive(at.world, s(30));
    expect((at.world.named('release').state as RolloutState).stage).toBe('taking back');
    expect(at.versionsOf(at.live)).toEqual(['old', 'old', 'old']);
  });

  test('is first tested with mirrored traffic, whose responses are discarded', () => {
    const { stages, sum, seen } = released(canary({ mirror: true }), BAD, [20]);
    expect(stages).toEqual([['taken back', 'old', '']]);
    expect(sum('fail')).toBe(0);
    expect(seen().next.failed / seen().next.served).toBeCloseTo(0.3, 1);
  });

  test('[A13f] serves only testers, for the given number of checks', () => {
    const isTester = (message: string, ask: ComponentRequest) => userOf(message, ask) === 'u10';
    const { stages, world, sum } = released(canary({ iterations: 2, threshold: 9 }), BAD, [30, 100], { isTester });
    expect(stages[0]).toEqual(['rolling', 'old', 'new']);
    expect(sum('fail', 9)).toBe(0);
    expect(world.metrics.counter('u10', 'fail').value).toBeGreaterThan(100);
  });
});

describe('a traffic split', () => {
  /** Returns how often each of ten users changes sides, with ten requests at each of these weights of the new side. */
  function changes(weights: readonly number[], options = {}) {
    const { world, split } = service(GOOD, options, false);
    const seen: string[][] = Array.from({ length: 10 }, () => []);
    const asker = runner(function* (ctx) {
      for (const weight of weights) {
        yield* ctx.call(split, 'divide', { weights: { live: 100 - weight, next: weight } });
        for (let n = 0; n < 100; n++) {
          const answer = yield* ctx.forward(split, 'ask', { op: 'do', operation: `u${n % 10}-${n}` });
          seen[n % 10]?.push((answer as ComponentResponse).by.slice(0, 4));
        }
      }
    });
    world.node('asker', { actor: asker });
    drive(world, s(10));
    return seen.map((sides) => sides.filter((side, i) => i > 0 && side !== sides[i - 1]).length);
  }

  test('[A13f] sends a user to both sides unless sessions are pinned', () => {
    expect(Math.min(...changes([50]))).toBeGreaterThan(0);
    expect(changes([50], { sessionOf: userOf })).toEqual(Array(10).fill(0));
  });

  test('moves a session at most once while the weight grows', () => {
    const moves = changes([0, 10, 20, 40, 60, 80, 100], { sessionOf: userOf });
    expect(moves).toEqual(Array(10).fill(1));
  });

  test('follows its weights', () => {
    const { world, seen } = service(GOOD, { weights: { live: 3, next: 1 } }, false);
    drive(world, s(30));
    const { live, next } = seen();
    expect(next.served / (live.served + next.served)).toBeCloseTo(0.25, 1);
  });

  test('keeps its route across a crash, and rejects unknown sides', () => {
    const { world, split } = service(GOOD);
    const log: string[] = [];
    const caller = runner(function* (ctx) {
      yield* ctx.call(split, 'divide', { weights: { next: 1 } });
      try {
        yield* ctx.call(split, 'divide', { weights: { nxt: 1 } });
      } catch (error) {
        log.push(String((error as Error).message));
      }
    });
    world.node('caller', { actor: caller });
    drive(world, s(1));
    crash(world, world.named('split'));
    restart(world, world.named('split'));
    drive(world, s(2));
    expect((world.named('split').state as TrafficSplitState).route).toEqual({ weights: { next: 1 } });
    expect(log[0]).toContain('nxt');
  });

  test('counts late responses as failures', () => {
    const { world, seen } = service({ old: { serviceTime: constant(ms(30)) } }, { maxLatency: ms(20) });
    drive(world, s(2));
    expect(seen().live.failed).toBe(seen().live.served);
  });

  test('rejects invalid options', () => {
    const sides = { live: { id: 'a', index: 0 } };
    expect(() => trafficSplit({ sides: {} })).toThrow('trafficSplit.sides');
    expect(() => trafficSplit({ sides, weights: { life: 1 } })).toThrow('trafficSplit.weights');
    expect(() => trafficSplit({ sides, weights: { live: 0 } })).toThrow('a weight above 0');
    expect(() => trafficSplit({ sides, sessionOf: 'user' as never })).toThrow('trafficSplit.sessionOf');
  });
});
