import { describe, expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import {
  requestMix,
  client,
  openLoop,
  recreate,
  regionByRegion,
  rolling,
  rollout,
  steppedCanary,
  versionedServer,
  type RolloutState,
} from '../../../models/index.ts';
import { newWorld, drive } from '../../support/bare-world.ts';

const START_UP = s(10);
const GOOD = { old: {}, new: {} };

/** Builds ten serving servers and some spares. The release starts after a second. */
function releasing({ strategy, spare = 0, replicas = 10, versions = GOOD, server = {} }) {
  const world = newWorld();
  const servers = Array.from({ length: replicas + spare }, (_, i) =>
    world.node(`s${i + 1}`, {
      actor: versionedServer({ versions, version: 'old', startUp: START_UP, spare: i >= replicas, ...server }),
    }),
  );
  world.node('release', { actor: rollout({ servers, replicas, from: 'old', to: 'new', at: s(1), strategy }) });
  const states = () => servers.map(({ id }) => world.named(id).state);
  const count = (version: string) => states().filter((state) => state?.version === version).length;
  const stage = () => (world.named('release').state as RolloutState).stage;
  /** Returns the minimum ready count and the maximum running count during the release, and its end time. */
  const watch = (until: number) => {
    let least = Infinity;
    let most = 0;
    let over = Infinity;
    for (let at = s(1); at <= until; at += ms(100)) {
      drive(world, at);
      least = Math.min(least, states().filter((state) => state.isReady).length);
      most = Math.max(most, states().filter(({ version }) => version !== '').length);
      if (over === Infinity && stage() !== 'rolling' && stage() !== 'waiting') over = at;
    }
    return { least, most, over };
  };
  return { world, servers, count, stage, watch };
}

describe('a rolling release', () => {
  test.each([
    [10, {}, 3, 2],
    [4, {}, 1, 2],
    [3, {}, 1, 3],
    [10, { surge: 1, unavailable: 0 }, 1, 10],
  ])(
    '[A13b] of %d replicas with %j takes as many start-ups as Kubernetes needs waves',
    (replicas, options, spare, waves) => {
      const release = releasing({ strategy: rolling(options), replicas, spare });
      const { over } = release.watch(s(1) + (waves + 0.5) * START_UP);
      expect(release.count('new')).toBe(replicas);
      expect(Math.floor((over - s(1)) / START_UP)).toBe(waves);
    },
  );

  test('stays within the unavailability and surge limits', () => {
    const { least, most } = releasing({ strategy: rolling({ surge: 2, unavailable: 1 }), spare: 2 }).watch(s(70));
    expect([least, most]).toEqual([9, 12]);
  });

  test('stalls if new servers never become ready, and reports stuck after the progress deadline', () => {
    const strategy = rolling({ surge: 3, unavailable: 2, progressDeadline: s(30) });
    const release = releasing({ strategy, spare: 3, versions: { old: {}, new: { getsReady: false } } });
    release.watch(s(60));
    expect([release.count('old'), release.count('new'), release.stage()]).toEqual([8, 5, 'stuck']);
  });

  test('rolls back after the progress deadline if rollBack is set', () => {
    const strategy = rolling({ progressDeadline: s(15), rollBack: true });
    const release = releasing({ strategy, spare: 3, versions: { old: {}, new: { getsReady: false } } });
    release.watch(s(60));
    expect([release.count('old'), release.count('new'), release.stage()]).toEqual([10, 0, 'taken back']);
  });

  test('counts a server only after minReady', () => {
    const strategy = rolling({ surge: 0, unavailable: 5, minReady: s(20) });
    const { over } = releasing({ strategy }).watch(s(70));
    expect(Math.round((over - s(1)) / s(10))).toBe(6);
  });

  test('resumes after a crash of its controller, and stays finished', () => {
    const release = releasing({ strategy: rolling(), spare: 3 });
    const controller = release.world.named('release');
    drive(release.world, s(15));
    crash(release.world, controller);
    restart(release.world, controller);
    release.watch(s(40));
    expect([release.count('new'), release.stage()]).toEqual([10, 'done']);
    crash(release.world, controller);
    restart(release.world, controller);
    drive(release.world, s(41));
    expect(release.stage()).toBe('done');
  });

  test('does not finish while the version of a server is unknown', () => {
    const release = releasing({ strategy: rolling({ surge: 1 }), replicas: 4, spare: 1 });
    const away = release.world.named('s2');
    drive(release.world, ms(500));
    crash(release.world, away);
    drive(release.world, s(60));
    expect([release.count('new'), release.stage()]).toEqual([4, 'rolling']);
    restart(release.world, away);
    drive(release.world, s(80));
    expect([release.count('old'), release.stage()]).toEqual([0, 'done']);
  });

  test('aborts if the servers do not have the version', () => {
    const release = releasing({ strategy: rolling(), versions: { old: {}, nwe: {} } });
    expect(() => drive(release.world, s(60))).toThrow(
      'the version released: got "new", expected a version that s1 has',
    );
  });

  test('requires a progress deadline longer than minReady', () => {
    expect(() => rolling({ minReady: '10m' })).toThrow('rolling.progressDeadline: got undefined, expected longer');
  });

  test('requires spare servers for its surge', () => {
    expect(() => releasing({ strategy: rolling({ surge: 2 }), spare: 1 })).toThrow(
      'rollout.servers: got 11, expected 12: 10 replicas plus the surge',
    );
    expect(() => releasing({ strategy: rolling({ unavailable: 0 }) })).toThrow('rollout.servers');
    expect(() => rolling({ surge: 'some' }).fits(2, 2)).toThrow('a percentage such as 25%');
    expect(() => rolling({ maxSurge: 2 } as never)).toThrow('rolling.maxSurge');
  });
});

describe('a stepped canary', () => {
  const steps = [{ weight: 20 }, { pause: s(30) }, { weight: 50 }, { pause: s(30) }];

  test('has its share of the servers at each step, and all in the end', () => {
    const release = releasing({ strategy: steppedCanary({ steps, surge: 2 }), spare: 2 });
    const seen = [20, 60, 120].map((at) => {
      drive(release.world, s(at));
      return [release.count('old'), release.count('new')];
    });
    expect([seen, release.stage()]).toEqual([
      [
        [8, 2],
        [5, 5],
        [0, 10],
      ],
      'done',
    ]);
  });

  /** Runs a release with 20 requests per second, spread over the ready servers. */
  const judged = (errorRate: number, analysis = {}) => {
    const strategy = steppedCanary({ steps, surge: 2, analysis: { interval: s(5), ...analysis } });
    const release = releasing({ strategy, spare: 2, versions: { old: {}, new: { errorRate } } });
    const workload = openLoop({ gap: constant(ms(50)) });
    const target = release.servers;
    release.world.node('users', {
      actor: client({ ...requestMix({ sideEffects: true }), target, workload, timeout: s(1) }),
    });
    drive(release.world, s(130));
    return [release.count('old'), release.count('new'), release.stage()];
  };

  test('is rolled back when too many measurements fail @slow', () => {
    expect(judged(0.3)).toEqual([10, 0, 'taken back']);
    expect(judged(0)).toEqual([0, 10, 'done']);
  });

  test('is rolled back after too many empty measurements, and pauses when they are inconclusive', () => {
    expect(judged(0, { requests: 1_000 })).toEqual([10, 0, 'taken back']);
    expect(judged(0.3, { failureRate: 0.1 })).toEqual([8, 2, 'stuck']);
  });

  test('restarts its baseline servers, including one that crashes in between', () => {
    const analysis = { interval: s(60) };
    const strategy = steppedCanary({ steps: [{ weight: 25 }, { pause: s(30) }], analysis, baseline: 1 });
    const { world, count } = releasing({ strategy, replicas: 4, spare: 1 });
    const compared = world.named('s4');
    drive(world, s(1));
    while (compared.state.version !== '') drive(world, world.now + 100);
    // The server has just sent its report, and receives nothing further.
    drive(world, world.now + ms(103));
    crash(world, compared);
    drive(world, s(5));
    restart(world, compared);
    drive(world, s(40));
    expect([compared.state.version, count('old'), count('new')]).toEqual(['old', 3, 1]);
  });

  test('rejects invalid steps', () => {
    expect(() => steppedCanary({ steps: [{ weight: 20, pause: s(1) } as never] })).toThrow('steppedCanary.steps[0]');
    expect(() => steppedCanary({ steps: [{ weight: 120 }] })).toThrow('steppedCanary.steps[0].weight: got 120');
    expect(() => steppedCanary({ steps: [{ wait: s(1) } as never] })).toThrow('wait');
  });
});

describe('region by region', () => {
  /** Returns how many of the two servers in each of three regions run the new version at each of these seconds. */
  const spread = (errorRate: number, seconds: readonly number[]) => {
    const world = newWorld();
    const versions = { old: {}, new: { errorRate } };
    const refs = world.refs('s', 6) as never[];
    for (const ref of refs) world.node(ref, { actor: versionedServer({ versions, version: 'old', startUp: s(1) }) });
    const regions = [refs.slice(0, 2), refs.slice(2, 4), refs.slice(4)];
    const strategy = regionByRegion({ regions, bake: s(20), analysis: { interval: s(5) } });
    world.node('release', { actor: rollout({ servers: refs, from: 'old', to: 'new', at: s(1), strategy }) });
    const workload = openLoop({ gap: constant(ms(20)) });
    world.node('users', {
      actor: client({ ...requestMix({ sideEffects: true }), target: refs, workload, timeout: s(1) }),
    });
    return seconds.map((second) => {
      drive(world, s(second));
      const has = refs.filter(({ id }) => world.named(id).state.version === 'new').length;
      expect((world.named('release').state as RolloutState).given).toBe(has);
      return regions.map((some) => some.filter(({ id }) => world.named(id).state.version === 'new').length);
    });
  };

  test('a version bakes in one region before the next one gets it', () => {
    expect(spread(0, [15, 35, 60])).toEqual([
      [2, 0, 0],
      [2, 2, 0],
      [2, 2, 2],
    ]);
  });

  test('a bad version reaches no other region', () => {
    expect(spread(0.2, [5, 30])).toEqual([
      [2, 0, 0],
      [0, 0, 0],
    ]);
  });

  test('every server of the rollout must be in exactly one region', () => {
    const servers = [{ id: 'a', index: 0 }];
    expect(() => regionByRegion({ regions: [servers, servers] }).fits(1, 1)).toThrow('regionByRegion.regions');
  });
});

test('recreate starts the new version after all old servers have stopped, with downtime in between', () => {
  const release = releasing({ strategy: recreate(), spare: 1, server: { drain: s(2) } });
  drive(release.world, s(2));
  expect([release.count('old'), release.count('new')]).toEqual([10, 0]);
  drive(release.world, s(5));
  expect([release.count('old'), release.count('new')]).toEqual([0, 10]);
  const { least, over } = release.watch(s(20));
  expect([least, release.stage()]).toEqual([0, 'done']);
  expect(over).toBeLessThan(s(14));
});

describe('a server that is redeployed', () => {
  /** Returns the outcomes of 50 ms requests at 100 per second, when the only server is redeployed after a second. */
  function counted(server) {
    const world = newWorld();
    const versions = { old: { serviceTime: constant(ms(50)) }, new: {} };
    const target = world.node('s', {
      cpu: { servers: 100 },
      actor: versionedServer({ versions, version: 'old', startUp: ms(1), ...server }),
    });
    const strategy = recreate();
    world.node('release', { actor: rollout({ servers: [target], from: 'old', to: 'new', at: s(1), strategy }) });
    const workload = openLoop({ gap: constant(ms(10)), until: s(3) });
    world.node('users', { actor: client({ ...requestMix({ sideEffects: true }), target, workload, timeout: s(1) }) });
    drive(world, s(5));
    const of = (node: string, name: string) => world.metrics.counter(node, name).value;
    return { cutOff: of('s', 'cut-off'), unknown: of('users', 'info') };
  }

  test('finishes its running requests unless the grace period ends first', () => {
    expect(counted({})).toEqual({ cutOff: 0, unknown: 0 });
    expect(counted({ grace: ms(50) })).toEqual({ cutOff: 0, unknown: 0 });
    const { cutOff, unknown } = counted({ grace: 0 });
    expect(cutOff).toBeGreaterThan(3);
    expect(unknown).toBe(cutOff);
  });
});

test('a newly started server is slow, and reports late responses as failures', () => {
  const world = newWorld();
  const server = { warmUp: { for: s(10), factor: 5 }, maxLatency: ms(15), startUp: ms(1) };
  const target = world.node('s', {
    actor: versionedServer({ versions: { old: {}, new: { serviceTime: ms(5) } }, version: 'old', ...server }),
  });
  const strategy = recreate();
  world.node('release', { actor: rollout({ servers: [target], from: 'old', to: 'new', at: 0, strategy }) });
  const workload = openLoop({ gap: constant(ms(100)), from: s(1), until: s(19) });
  world.node('users', { actor: client({ ...requestMix({ sideEffects: true }), target, workload, timeout: s(1) }) });
  drive(world, s(20));
  const { served, failed } = world.named('s').state;
  // Requests take 25 ms at first and 5 ms after ten seconds, so 15 ms halfway.
  expect([served, Math.round(failed / 10)]).toEqual([179, 4]);
  expect(() => versionedServer({ versions: { old: {} }, version: 'old', warmUp: { for: s(1), factor: 0.5 } })).toThrow(
    'versionedServer.warmUp.factor',
  );
});

test('options that a strategy replaces are rejected', () => {
  const servers = [{ id: 's', index: 0 }];
  const plan = { servers, from: 'old', to: 'new', at: 0, strategy: rolling() };
  expect(() => rollout({ ...plan, batchSize: 2 })).toThrow(
    'rollout.batchSize: got 2, expected no value when a strategy is given',
  );
  expect(() => rollout({ ...plan, strategy: 'rolling' as never })).toThrow('rollout.strategy');
  expect(() => rollout({ ...plan, replicas: 2 })).toThrow('rollout.replicas');
});
