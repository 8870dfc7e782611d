/**
 * Small runs whose results a change of behaviour has altered, by the name of that change. Each release has recorded its
 * own results for them in `behaviour.json`. A string is a design, and a function gets the release's main entry point.
 */

const design = (components, rest = '', duration = '4s') =>
  `question: q\nduration: ${duration}\ncomponents:${components}\n${rest}`;
const USERS = '\n  users: { type: clients, rate: 30/s, reads: 50%, keys: 3, calls: db }';

/** Returns a scenario of one node that keeps what `read` returns at each boot. */
const observing =
  (read, restarts = true) =>
  ({ defineActor, defineScenario, holds, restart }) => {
    const start = (state) => void (state.seen = read());
    return defineScenario({
      name: 'observer',
      question: 'q',
      duration: '2s',
      recovery: false,
      expect: holds(),
      build: ({ world }) => ({
        node: world.node('n', { actor: defineActor({ role: 'server', init: () => ({}), start }) }),
      }),
      faults: () => (restarts ? [restart({ node: 'n', at: '1s' })] : []),
      checks: () => [],
    });
  };

class Counter {
  #count = 1;

  toJSON() {
    return { count: this.#count };
  }
}

export const CASES = {
  '0.4.0': {
    stableRetrySamples: design(`
  users: { type: clients, rate: 30/s, calls: { api: { retries: 3 } } }
  api: { type: server, calls: { db: { share: 50% } } }
  db: { type: server, error rate: 50% }`),
  },
  '0.6.0': {
    exclusiveLeases: design(`
  users: { type: clients, rate: 200/s, reads: 70%, keys: 1, calls: api }
  api: { type: server, cores: 8, calls: [hot, db] }
  hot: { type: cache, single flight: yes }
  db: { type: kv store, service time: 3ms }`),
    unflushedWrites: design(
      `${USERS.replace('calls: db', 'calls: hot')}
  hot: { type: cache, write policy: write back, flush interval: 1h, calls: db }
  db: { type: kv store }`,
      'checks: { writes: never lost }',
    ),
    subsystemChecks: design(
      `${USERS}
  db: { type: server, startup time: 5s }
  admins: { type: clients, rate: 30/s, calls: other }
  other: { type: server }`,
      'faults: [{ crash: db, at: 2s, for: 1s }, { crash: other, at: 2s, for: 6s }]\nchecks: { recovery: within 3s }',
      '16s',
    ),
    limitChanges: design(
      `${USERS.replace('calls: db', 'calls: gate')}
  gate: { type: rate limiter, rate: [5/s, 100/s from 3s], instances: 3, calls: db }
  db: { type: server }`,
      'checks: { rate limit: kept }',
    ),
    ringReadRepair: design(`${USERS}\n  db: { type: quorum store, read quorum: 1 }`),
    ringPlacement: design(`${USERS}\n  db: { type: quorum store, instances: 6, regions: [east, west], zones: [a, b] }`),
    ringResize: design(
      `${USERS}\n  db: { type: quorum store, instances: 3 }`,
      'actions: [{ scale: db, to: 5, at: 2s }]',
    ),
    earlyRaftElection: design(`${USERS}\n  db: { type: raft store, election timeout: 1s }`),
    lockServerRotation: design(
      `
  jobs: { type: workers, lock: row, calls: [locks, db] }
  locks: { type: lock service, instances: 3 }
  db: { type: kv store }`,
      'faults: [{ pause: locks.1, at: 1s, for: 2s }]',
    ),
  },
  '0.7.0': {
    reductionsAreDisturbances: design(
      `${USERS}\n  db: { type: server, instances: 3, service time: 60ms }`,
      'actions: [{ scale: db, to: 1, at: 4s }]\nchecks: { recovery: within 2s }',
      '12s',
    ),
    silentMachinesWithdrawn: design(
      `${USERS.replace('30/s', '2/s')}\n  db: { type: server, instances: 2, autoscale: { max: 2, min: 2 } }`,
      'faults: [{ isolate: db.1, at: 1s }, { crash: db.1, at: 2s }]',
      '50s',
    ),
    restartingHostClocks: observing(() => Math.round(performance.now())),
    positivePerformanceNow: observing(() => performance.now() > 0, false),
    randomLowBits: observing(() => Math.random()),
    digestOfLibraryObjects: observing(() => new Counter()),
  },
  '0.8.0': {
    mysqlSemiSync: design(
      `${USERS}\n  db: { type: mysql, replicas: '1, sync' }`,
      'faults: [{ crash: db.2, at: 1500ms }]\nchecks: { availability: 90% }',
    ),
    timersFirstAfterPause: design(
      `${USERS}\n  db: { type: raft store }`,
      'faults: [{ pause: db.1, at: 1s, for: 1s }, { pause: db.2, at: 2s, for: 1s }, { pause: db.3, at: 3s, for: 500ms }]',
    ),
    balancerRetriesTimeouts: design(
      `
  users: { type: clients, rate: 30/s, calls: { lb: { timeout: 3s } } }
  lb: { type: load balancer, timeout: 200ms, retries: 2, calls: api }
  api: { type: server, instances: 3 }`,
      'faults: [{ crash: api.1, at: 2s }]\nchecks: { availability: 99% }',
    ),
  },
};

/** Runs a case with the entry points of a release, and returns what a repro must keep. */
export function resultOf(given, { engine, designs }, options = {}) {
  const scenario =
    typeof given === 'string' ? designs.scenarioOf(designs.parseDesign(given, 'case').design) : given(engine);
  const { digest, verdicts } = engine.run(scenario, { seed: '1', ...options });
  return { digest, verdicts: verdicts.map(({ status }) => status) };
}
