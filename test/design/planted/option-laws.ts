/**
 * Generates designs in which an option must have a known effect, behind random routes. The expected values come from
 * arithmetic on the raw history and counters.
 */
import { expect, test } from '@jest/globals';
import { stringify } from 'yaml';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { ms, run, type RunResult } from '../../../sim/index.ts';
import { RandomStream } from '../../../sim/random/stream.ts';
import { noticedIn, counterOf, requestsBetween, successRate } from '../../support/run-design.ts';

type Fields = Record<string, unknown>;

class Draft {
  readonly components: Record<string, Fields> = {};
  /** The YAML that was parsed last. */
  text = '';
  private readonly seed: string;
  private readonly random: RandomStream;

  constructor(seed: string) {
    this.seed = seed;
    this.random = new RandomStream(seed, 'design');
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[this.random.int(choices.length)]!;
  }

  add(type: string, fields: Fields = {}): string {
    const name = `${type.split(' ').at(-1)}-${'abcdefghijklmnop'[Object.keys(this.components).length]}`;
    this.components[name] = { type, ...fields };
    return name;
  }

  /** Adds up to two hops that pass each request on to `target` once, and returns the first. */
  route(target: string, hops = this.pick(0, 1, 2)): string {
    if (hops === 0) return target;
    const fast = { 'service time': '10us' };
    const hop = this.pick(
      () => this.add('server', { ...fast, instances: this.pick(1, 2), calls: target }),
      () => this.add('load balancer', { retries: 0, 'outlier detection': 'no', calls: target }),
      () => this.add('rate limiter', { rate: '10000/s', calls: target }),
      () =>
        this.add('server', {
          ...fast,
          calls: { [this.add('server', { ...fast, 'error rate': '100%' })]: { fallback: target } },
        }),
    );
    return this.route(hop(), hops - 1);
  }

  parse(sections: Fields) {
    this.text = stringify({ question: 'x', duration: '4s', components: this.components, ...sections });
    return parseDesign(this.text, 'design');
  }

  run(sections: Fields = {}): RunResult {
    const { design, problems } = this.parse(sections);
    expect(problems).toEqual([]);
    return run(scenarioOf(design), { seed: this.seed });
  }
}

const WAITING_TYPES = COMPONENT_TYPES.filter(({ fields }) => fields.some(({ name }) => name === 'latency'));
const MANY_KEYS = { keys: 1e9, skew: 0 };

const LAWS: Record<string, (draft: Draft) => void> = {
  'a cold cache misses once for each key and repeat'(d) {
    const inner = d.pick(2, 3, 5);
    const outer = d.pick(1, 2, 3);
    const cache = d.add('cache');
    const store = d.add(d.pick('kv store', 'sql database'));
    const reader = d.add('server', { calls: { [store]: { times: inner, cache, parallel: d.pick(true, false) } } });
    const api = d.add('server', { calls: { [d.route(reader)]: { times: outer } } });
    d.add('clients', { users: 1, 'think time': '200ms', keys: d.pick(2, 1000), calls: d.route(api) });
    const result = d.run();
    expect(counterOf(result, cache, 'misses')).toBe(
      new Set(result.operations.map(({ key }) => key)).size * inner * outer,
    );
  },

  'a queue gets one message for each write and repeat'(d) {
    const reads = d.pick(50, 70, 90);
    const times = d.pick(1, 2);
    const queue = d.add('queue');
    const api = d.add('server', { calls: { [d.route(queue)]: { times, async: d.pick(true, false) } } });
    d.add('clients', { rate: '50/s', reads: `${reads}%`, calls: d.route(api) });
    const result = d.run();
    const writes = result.operations.filter(({ f }) => f !== 'read').length;
    expect(Math.abs(100 - (100 * writes) / result.operations.length - reads)).toBeLessThan(25);
    expect(counterOf(result, queue, 'queue.enqueued')).toBe(writes * times);
  },

  'a slowdown multiplies the latency of every type that has one'(d) {
    const latency = d.pick(20, 40);
    const factor = d.pick(3, 8);
    const slowed = WAITING_TYPES.map(({ name, consumes }) => {
      const source = consumes && d.add(consumes.refersTo as string);
      const one = d.add(name, {
        latency: `${latency}ms`,
        'service time': '10us',
        ...(consumes && { [consumes.name]: source }),
      });
      const users = d.add('clients', { users: 1, 'think time': '400ms', calls: d.route(source ?? one) });
      return { one, recorder: source === undefined ? users : one };
    });
    const targets = slowed.map(({ one }) => one);
    const fault = d.pick<Fields>({ slow: targets }, { 'bad version': targets, 'error rate': '0%' });
    const { operations } = d.run({ faults: [{ ...fault, by: `${factor}x`, at: '0s' }] });
    for (const { recorder } of slowed) {
      const { invokedAt, completedAt } = operations.find(({ client }) => client.startsWith(recorder))!;
      expect((completedAt - invokedAt) / ms(latency)).toBeCloseTo(factor, 0);
    }
  },

  'load shedding spares the most important requests'(d) {
    const shedding = d.pick<Fields>(
      {},
      { 'max queue': 2 },
      { 'max queue': 3 },
      { 'queue discipline': d.pick('lifo', 'priority', 'codel') },
      { 'load shedding': 10 },
    );
    const api = d.route(d.add('server', { 'service time': '20ms', 'load shedding': true, ...shedding }));
    const calls = d.pick(
      () => api,
      () => d.add('cdn', { calls: api }),
    )();
    const vip = d.add('clients', {
      users: 2,
      'think time': '150ms',
      priority: d.pick('critical', 'high'),
      ...MANY_KEYS,
      calls,
    });
    d.add('clients', { rate: '120/s', priority: 'low', ...MANY_KEYS, calls });
    const failed = d.run().operations.filter(({ outcome }) => outcome !== 'ok');
    expect(failed.length).toBeGreaterThan(30);
    expect(failed.filter(({ client }) => client.startsWith(vip))).toHaveLength(0);
  },

  'a priority changes the outcome under overload, or causes a warning'(d) {
    const fields = d.pick<Fields>(
      {},
      { 'queue discipline': d.pick('priority', 'codel', 'lifo') },
      { 'load shedding': true },
    );
    const calls = d.route(d.add('server', { 'service time': '50ms', ...fields }));
    const [first] = [0, 1].map(() => d.add('clients', { rate: '20/s', calls }));
    const outcomes = ({ operations }: RunResult) => operations.map(({ completedAt }) => completedAt).join();
    const before = outcomes(d.run());
    d.components[first!]!['priority'] = d.pick('critical', 'low');
    const result = d.run();
    expect(noticedIn(result).some(({ subject }) => subject.endsWith('.priority'))).toBe(outcomes(result) === before);
  },

  'ejected backends get requests only in panic mode'(d) {
    const api = d.add('server', { instances: d.pick(1, 2, 3) });
    const balancer = {
      policy: d.pick('round robin', 'random', 'least connections'),
      retries: d.pick(0, 2),
      calls: api,
    };
    const ejection = { 'consecutive errors': d.pick(1, 2), 'max ejected': '100%' };
    const lb = d.add('load balancer', { ...balancer, 'outlier detection': ejection });
    d.add('clients', { users: 1, 'think time': '40ms', calls: d.route(lb) });
    const fault = d.pick<Fields>({ kill: api }, { 'brown out': api, probability: '100%' });
    const rates = [0, d.pick(10, 50)].map((threshold) => {
      d.components[lb]!['panic threshold'] = `${threshold}%`;
      return successRate(d.run({ faults: [{ ...fault, at: '1s', for: '1s' }] }), 2.3);
    });
    expect(rates).toEqual([0, 1]);
  },

  'a harmful event causes failures, a warning or an error, whenever it is scheduled'(d) {
    const api = d.add('server', { 'service time': '20ms', 'max queue': 1 });
    const gate = d.add('rate limiter', { rate: '900/s', calls: d.route(api) });
    const users = d.add('clients', { rate: '1/s', calls: gate });
    d.add('clients', { users: 1, 'think time': '200ms', calls: gate });
    const release = d.add('release', { target: api, 'error rate': '100%' });
    const time = d.pick(1.5, 3.5, 4, 60);
    d.components[release]!['at'] = `${time}s`;
    expect(d.parse({}).problems.length > 0).toBe(time >= 4);
    const events: [string, Fields][] = [
      [users, { rate: ['1/s', `spike to 300/s at ${time}s for 200ms`] }],
      [gate, { rate: ['900/s', `0/s from ${time}s`] }],
    ];
    const [name, fields] = d.pick(...events, ...(time < 4 ? [[release, { at: `${time}s` }] as const] : []));
    d.components[release]!['at'] = 'never';
    Object.assign(d.components[name]!, fields);
    const result = d.run();
    expect(noticedIn(result).some(({ subject }) => subject.includes(`${name}.${Object.keys(fields)[0]}`))).toBe(
      time > 3,
    );
    expect(time > 3 || successRate(result) < 1).toBe(true);
  },

  'calls leave their region only while it is down'(d) {
    const regions = d.pick(['east', 'west'], ['north', 'east', 'west']);
    const region = d.pick(...regions);
    const instances = regions.length * d.pick(1, 2);
    const api = d.add('server', { instances, regions });
    const prefer = { prefer: 'same region' };
    const calls = d.pick<() => unknown>(
      () => ({ [api]: prefer }),
      () => d.add('server', { region, calls: { [api]: { ...prefer, times: d.pick(1, 2) } } }),
      () => d.add('load balancer', { region, ...prefer, calls: api }),
    )();
    d.add('clients', { users: 2, 'think time': '50ms', region, calls });
    const local = Array.from({ length: instances }, (_, i) => `${api}.${i + 1}`).filter(
      (_, i) => regions[i % regions.length] === region,
    );
    const result = d.run({
      duration: '5s',
      network: { 'between regions': '30ms' },
      faults: [{ kill: local, at: '2s' }],
    });
    expect(requestsBetween(result, 0, 1.9).filter((op) => op.completedAt - op.invokedAt > ms(60))).toHaveLength(0);
    expect(successRate(result, 3)).toBe(1);
  },

  'workers scale to the depth of their queue divided by the target'(d) {
    const queue = d.add('queue');
    const depth = d.pick(2, 5, 10);
    const max = d.pick(3, 12);
    const autoscale = { min: d.pick(0, 1), max, 'queue depth': depth, every: '500ms' };
    d.add('workers', { queue, latency: '1m', concurrency: d.pick(1, 3), autoscale });
    d.add('clients', { users: d.pick(2, 3), 'think time': '100ms', until: '2s', calls: d.route(queue) });
    const result = d.run();
    const needed = requestsBetween(result).length / depth;
    const running = result.metrics.gauges.filter(({ name, value }) => name === 'running' && value === 1).length;
    expect(running).toBeLessThanOrEqual(Math.min(max, Math.ceil(needed)));
    // The autoscaler tolerates 10%.
    expect(running).toBeGreaterThanOrEqual(Math.min(max, needed / 1.1 - 1e-9));
  },
};

/** Spreads `designs` generated designs over the laws. */
export function testOptionLaws(designs: number): void {
  const laws = Object.entries(LAWS);
  test.each(laws)(
    '%s',
    (_, law) => {
      const failures = Array.from({ length: Math.ceil(designs / laws.length) }).flatMap((_none, seed) => {
        const draft = new Draft(String(seed));
        try {
          law(draft);
          return [];
        } catch (error) {
          return [`seed ${seed}: ${(error as Error).message}\n${draft.text}`];
        }
      });
      expect(failures).toEqual([]);
    },
    3_600_000,
  );
}
