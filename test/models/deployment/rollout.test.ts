import { describe, expect, test } from '@jest/globals';
import { constant, ms, run, s } from '../../../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  rollingUpdate,
  rollout,
  versionedServer,
  type RolloutState,
} from '../../../models/index.ts';
import { bundledScenarios } from '../../../scenarios/index.ts';
import { newWorld, drive } from '../../support/bare-world.ts';

/** Builds an instance count. All instances are ready by default. */
const of = (instances: number, ready = instances) => ({ instances, ready });

describe('[A13a] a rolling update matches Kubernetes', () => {
  const surge = rollingUpdate({ replicas: 10, surge: 2, unavailable: 0 });
  const missing = rollingUpdate({ replicas: 10, surge: 0, unavailable: 2 });

  test.each([
    [10, 0, 2],
    [5, 0, 7],
    [10, 2, 2],
    [2, 11, 10],
  ])('from %d old and %d new to %d new ones, with a surge of 2', (old, fresh, expected) => {
    expect(surge.next(of(old), of(fresh))).toBe(expected);
  });

  test.each([
    [of(10), of(0), 8],
    [of(10, 8), of(0), 8],
    [of(10, 9), of(0), 8],
    [of(8), of(2, 0), 8],
  ])('%j and %j leave %d old instances, with 2 unavailable allowed', (old, fresh, expected) => {
    expect(missing.left(old, fresh)).toBe(expected);
  });

  /** Steps until nothing changes. New instances become ready after one wave, or never. */
  function rolled(options, getsReady = true) {
    const update = rollingUpdate(options);
    let old = options.replicas;
    let fresh = 0;
    let ready = 0;
    let waves = 0;
    for (;;) {
      const before = `${old} ${fresh} ${ready}`;
      fresh = update.next(of(old), of(fresh, ready));
      old = update.left(of(old), of(fresh, ready));
      fresh = update.next(of(old), of(fresh, ready));
      if (getsReady && ready < fresh) {
        ready = fresh;
        waves++;
      }
      old = update.left(of(old), of(fresh, ready));
      if (`${old} ${fresh} ${ready}` === before) return { old, fresh, waves };
    }
  }

  test('stalls if new instances never become ready', () => {
    expect(rolled({ replicas: 10, surge: 3, unavailable: 2 }, false)).toMatchObject({ old: 8, fresh: 5 });
  });

  test.each([
    [{ replicas: 10 }, 2],
    [{ replicas: 4 }, 2],
    [{ replicas: 3 }, 3],
    [{ replicas: 10, surge: 1, unavailable: 0 }, 10],
  ])('%j takes %d waves', (options, waves) => {
    expect(rolled(options)).toEqual({ old: 0, fresh: options.replicas, waves });
  });

  test('progresses if both limits are 0, and rejects malformed limits', () => {
    expect(rolled({ replicas: 2, surge: 0, unavailable: 0 })).toMatchObject({ old: 0, fresh: 2 });
    expect(() => rollingUpdate({ replicas: 2, surge: 'some' })).toThrow('a percentage such as 25%');
  });
});

/** Returns the outcome of a release to three servers at 200 requests per second. */
function ended(versions, own = {}) {
  const world = newWorld();
  const servers = ['s1', 's2', 's3'].map((name) =>
    world.node(name, { actor: versionedServer({ versions, version: 'old', startUp: ms(200) }) }),
  );
  const release = rollout({ servers, from: 'old', to: 'new', at: s(1), maxWait: s(3), ...own });
  world.node('release', { actor: release });
  const workload = openLoop({ rate: 200 });
  world.node('users', {
    actor: client({ ...requestMix({ sideEffects: true }), target: servers, workload, timeout: ms(100) }),
  });
  drive(world, s(12));
  const { stage } = world.named('release').state as RolloutState;
  return [stage, ...servers.map(({ id }) => world.named(id).state.version)];
}

describe('a release', () => {
  const canary = { requests: 100, failures: 0.05 };

  test('of a good version reaches every server', () => {
    expect(ended({ old: {}, new: { serviceTime: constant(ms(2)) } }, { canary })).toEqual([
      'done',
      'new',
      'new',
      'new',
    ]);
  });

  test('is rolled back if the canary fails requests', () => {
    expect(ended({ old: {}, new: { errorRate: 0.3 } }, { canary })).toEqual(['taken back', 'old', 'old', 'old']);
  });

  test('is rolled back if the canary never becomes ready', () => {
    expect(ended({ old: {}, new: { getsReady: false } }, { canary })).toEqual(['taken back', 'old', 'old', 'old']);
  });

  test('aborts if the servers do not have the version', () => {
    expect(() => ended({ old: {}, nwe: {} })).toThrow(
      'the version released: got "new", expected a version that s1 has',
    );
  });

  test('reaches every server without a canary, even if the version is bad', () => {
    expect(ended({ old: {}, new: { errorRate: 0.3 } })).toEqual(['done', 'new', 'new', 'new']);
  });
});

test('a version that fails 2% of its requests is stopped with the binomial probability @slow', () => {
  // The canary is evaluated after 100 requests, of which at most 1 may fail: 1 − 0.98^100 − 100 · 0.02 · 0.98^99.
  const expected = 1 - 0.98 ** 100 - 100 * 0.02 * 0.98 ** 99;
  const runs = 200;
  const design = bundledScenarios.find(({ name }) => name === 'bad-release-canary');
  expect(run(design, { seed: '1' }).status).toBe('held');
  let stopped = 0;
  for (let seed = 0; seed < runs; seed++) {
    const one = newWorld(`canary ${seed}`);
    const versions = { old: {}, new: { errorRate: 0.02 } };
    const server = one.node('s1', { actor: versionedServer({ versions, version: 'old', startUp: ms(10) }) });
    const canary = { requests: 100, failures: 0.01 };
    one.node('release', { actor: rollout({ servers: [server], from: 'old', to: 'new', at: ms(10), canary }) });
    const workload = openLoop({ rate: 20 });
    one.node('users', {
      actor: client({ ...requestMix({ sideEffects: true }), target: server, workload, timeout: ms(100) }),
    });
    drive(one, s(8));
    stopped += Number((one.named('release').state as RolloutState).stage === 'taken back');
  }
  const error = Math.sqrt((expected * (1 - expected)) / runs);
  expect(Math.abs(stopped / runs - expected)).toBeLessThan(4 * error);
});
