/**
 * A simulator of an API and its database that imports nothing, so that its truth is independent of Orrery.
 * Times are in milliseconds, and rates are per second.
 */

/** Marsaglia's xorshift, which is warmed up so that neighbouring seeds differ. */
function randomOf(seed) {
  let state = Math.imul(seed + 1, 0x9e3779b1) || 1;
  const next = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
  for (let i = 0; i < 20; i++) next();
  return next;
}

/** An unlimited system. `shape` is that of the Erlang distribution of all work, and 1 is exponential. */
export const PLAIN = {
  seed: 1,
  rate: 40,
  requests: 2000,
  sampling: 1,
  shape: 4,
  instances: 1,
  cores: Infinity,
  work: 3,
  /** A pool is held for the whole `request`, for a `transaction` of all queries, or for each `query`. */
  pool: { size: Infinity, scope: 'request' },
  queries: 1,
  slots: Infinity,
  query: 15,
  network: 0,
  /** The work of `at` takes `factor` times as long for `length`, in the given `share` of the time. */
  spells: { at: 'db', factor: 1, length: 1000, share: 0.1 },
};

class Semaphore {
  waiting = [];
  taken = 0;
  delayed = 0;

  constructor(free) {
    this.free = free;
  }

  acquire(then) {
    this.taken++;
    if (this.free-- > 0) return then();
    this.delayed++;
    this.waiting.push(then);
  }

  release() {
    this.free++;
    this.waiting.shift()?.();
  }
}

/** A step is a function that calls `done` when it ends. */
const inOrder = (...steps) => steps.reduce((first, second) => (done) => first(() => second(done)));
const holding = (semaphore, step) => (done) =>
  semaphore.acquire(() =>
    step(() => {
      semaphore.release();
      done();
    }),
  );

class Simulation {
  now = 0;
  agenda = [];
  rows = [];
  sent = 0;

  constructor(system) {
    this.system = system;
    this.random = randomOf(system.seed);
    this.slots = new Semaphore(system.slots);
    this.hosts = Array.from({ length: system.instances }, () => ({
      cores: new Semaphore(system.cores),
      pool: new Semaphore(system.pool.size),
    }));
    this.spellFrom = this.calmTime();
  }

  erlang(mean, shape = 1) {
    let product = 1;
    for (let i = 0; i < shape; i++) product *= this.random();
    return (-mean / shape) * Math.log(product);
  }

  calmTime() {
    const { length, share } = this.system.spells;
    return this.erlang(length / share - length, 2);
  }

  after(delay, action) {
    const time = this.now + delay;
    this.agenda.splice(this.agenda.findLastIndex((one) => one.time > time) + 1, 0, { time, action });
  }

  working(place, mean) {
    const { spells, shape } = this.system;
    return (done) => {
      while (this.now > this.spellFrom + spells.length) this.spellFrom += spells.length + this.calmTime();
      const isSlow = spells.at === place && this.now > this.spellFrom;
      this.after(this.erlang(mean, shape) * (isSlow ? spells.factor : 1), done);
    };
  }

  request(instance, isKept, answered) {
    const { work, pool, queries, query, network } = this.system;
    const trace = this.sent++;
    const host = this.hosts[instance];
    const pooled = (scope, step) => (pool.scope === scope ? holding(host.pool, step) : step);
    const traced = (cells, step) => (done) => {
      const start = this.now;
      step(() => {
        if (isKept)
          this.rows.push(
            `t${trace},api,i${instance},${cells},${[start, this.now].map((ms) => 1.7e15 + Math.round(1000 * ms))}`,
          );
        done();
      });
    };
    const roundTrip = inOrder(holding(this.slots, this.working('db', query)), (done) =>
      this.after(this.erlang(network, 8), done),
    );
    const calls = Array.from({ length: queries }, (_, i) =>
      pooled('query', traced(`q${i},r,SELECT,client,mysql`, roundTrip)),
    );
    const handle = inOrder(holding(host.cores, this.working('api', work)), pooled('transaction', inOrder(...calls)));
    traced('r,,GET /,server,', pooled('request', handle))(answered);
  }

  runWhile(continues) {
    while (this.agenda.length > 0 && continues()) {
      const { time, action } = this.agenda.pop();
      this.now = time;
      action();
    }
  }
}

/** Returns the spans of Poisson arrivals as CSV, and the largest share of any resource's users that had to wait. */
export function record(system) {
  const simulation = new Simulation(system);
  const arrive = () => {
    simulation.request(simulation.sent % system.instances, simulation.random() < system.sampling, () => {});
    if (simulation.sent < system.requests) simulation.after(simulation.erlang(1000 / system.rate), arrive);
  };
  arrive();
  simulation.runWhile(() => true);
  const resources = [simulation.slots, ...simulation.hosts.flatMap(Object.values)];
  return {
    csv: [
      'trace_id,service,instance,span_id,parent_id,name,kind,db.system,start_us,end_us',
      ...simulation.rows,
      '',
    ].join('\n'),
    queued: Math.max(...resources.map(({ delayed, taken }) => delayed / taken)),
  };
}

/** Measures the throughput with so many requests in progress that the bottleneck is never idle. */
export function saturationRate(system) {
  if (Math.min(system.cores, system.pool.size, system.slots) === Infinity) return Infinity;
  const simulation = new Simulation(system);
  let answered = 0;
  const send = (instance) =>
    simulation.request(instance, false, () => {
      answered++;
      send(instance);
    });
  for (let i = 0; i < 100 * system.instances; i++) send(i % system.instances);
  simulation.runWhile(() => answered < 40_000);
  return (1000 * answered) / simulation.now;
}

/** Generates a system whose load is 15 to 70% of its saturation rate. */
export function generateSystem(seed) {
  const random = randomOf(-seed - 2);
  const oneOf = (...values) => values[Math.floor(random() * values.length)];
  const between = (low, high) => Number((low + random() * (high - low)).toFixed(2));
  const limit = oneOf('cores', 'pool', 'pool', 'slots', 'slots', 'all', 'none');
  const sizeOf = (name, ...sizes) => (limit === name || limit === 'all' ? oneOf(...sizes) : Infinity);
  const sampling = oneOf(1, 1, 1, 1, 0.5, 0.1);
  const system = {
    seed,
    requests: PLAIN.requests / sampling,
    sampling,
    shape: oneOf(1, 4, 12),
    instances: oneOf(1, 1, 2, 3),
    cores: sizeOf('cores', 1, 2, 4),
    work: between(2, 20),
    pool: { size: sizeOf('pool', 2, 3, 5, 8), scope: oneOf('request', 'transaction', 'query') },
    queries: oneOf(1, 1, 2),
    slots: sizeOf('slots', 1, 2, 4, 8),
    query: between(10, 60),
    network: oneOf(0, 0, 1, 8),
    spells: {
      at: oneOf('db', 'db', 'api'),
      factor: oneOf(1, 2, 3),
      length: oneOf(200, 500, 2000),
      share: between(0.04, 0.15),
    },
  };
  const truth = saturationRate(system);
  return { ...system, truth, rate: between(0.15, 0.7) * (truth === Infinity ? 150 : truth) };
}
