/** Generates varied YAML designs, together with the true load of each component. */
import { RandomStream } from '../../sim/index.ts';

export interface Station {
  readonly name: string;
  readonly cores: number;
  /** The fraction of the cores that are busy at the design's own rate. */
  readonly utilisation: number;
  /** The mean number of requests per instance that are in their service time or latency. */
  readonly atWork: number;
}

export interface Generated {
  readonly text: string;
  readonly stations: readonly Station[];
}

interface Endpoint {
  readonly name: string;
  readonly calls: string[];
  /** Requests per second. */
  rate: number;
}

interface Service {
  readonly name: string;
  readonly endpoints: readonly Endpoint[];
  readonly errorRate: number;
}

/** The requests per second of every generated design. */
export const RATE = 100;

const ms = (time: number): string => `${Math.max(0.001, Number(time.toFixed(3)))}ms`;

class Generator {
  private readonly random: RandomStream;
  private readonly stations: Station[] = [];
  private readonly lines: string[] = [];

  constructor(seed: string) {
    this.random = new RandomStream(seed, 'design');
  }

  generate(): Generated {
    const { random } = this;
    const services = Array.from({ length: 2 + random.int(5) }, (_, i): Service => {
      const endpoints = Array.from({ length: 1 + random.int(3) }, (_one, n) => ({ name: `e${n}`, calls: [], rate: 0 }));
      return { name: `s${i}`, endpoints, errorRate: i > 0 && random.chance(0.25) ? 0.02 : 0 };
    });
    const { endpoints } = services[0] as Service;
    const mix = [[100], [70, 30], [60, 25, 15]][endpoints.length - 1] as number[];
    for (const [i, endpoint] of endpoints.entries()) endpoint.rate = (RATE * (mix[i] as number)) / 100;
    const shares = endpoints.map(({ name }, i) => `${name}: ${mix[i]}%`).join(', ');
    this.lines.push(
      `users: { type: clients, rate: ${RATE}/s, endpoints: { ${shares} }, calls: { s0: { timeout: 60s } } }`,
    );
    // Every caller comes before its callees, so an endpoint's rate is complete before it calls.
    for (const [i, service] of services.entries()) {
      const callers = services.slice(0, i).flatMap((one) => one.endpoints);
      for (const endpoint of i === 0 ? [] : service.endpoints) this.call(this.pick(callers), service, endpoint);
    }
    const writes = random.chance(0.35) ? this.addQueue(endpoints[0] as Endpoint) : false;
    for (const service of services) {
      if (random.chance(0.4)) this.addStore(service, writes);
      this.addServer(service);
    }
    const components = this.lines.map((line) => `  ${line}\n`).join('');
    return {
      text: `question: Can it be learned?\nduration: 60s\ncomponents:\n${components}checks: { error rate: at most 50% }\n`,
      stations: this.stations,
    };
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.random.int(items.length)] as T;
  }

  private between(min: number, max: number): number {
    return min + (max - min) * this.random.next();
  }

  private distribution(mean: number): string {
    return this.pick([
      ms(mean),
      `exponential ${ms(mean)}`,
      `exponential ${ms(mean)}`,
      `between ${ms(mean / 2)} and ${ms(1.5 * mean)}`,
      `lognormal median ${ms(0.783 * mean)} p99 ${ms(3.99 * mean)}`,
      `percentiles p0 ${ms(0.4 * mean)} p80 ${ms(0.6 * mean)} p85 ${ms(2.6 * mean)} p100 ${ms(4.33 * mean)}`,
    ]);
  }

  private call(caller: Endpoint, { name, errorRate }: Service, endpoint: Endpoint): void {
    const { random } = this;
    const share = random.chance(0.3) ? this.pick([30, 60, 80]) : 100;
    const times = random.chance(0.2) ? 2 + random.int(2) : 1;
    const retries = errorRate > 0 || random.chance(0.2) ? 1 + random.int(2) : 0;
    const options = [
      `endpoint: ${endpoint.name}`,
      `timeout: ${retries > 0 ? `<${name} timeout>` : '60s'}`,
      ...(retries > 0 ? [`retries: ${retries}`] : []),
      ...(retries > 0 && random.chance(0.5) ? ['backoff: 10ms'] : []),
      ...(share < 100 ? [`share: ${share}%`] : []),
      ...(times > 1 ? [`times: ${times}`] : []),
      ...(caller.calls.length > 0 && random.chance(0.4) ? ['parallel: yes'] : []),
    ];
    caller.calls.push(`{ ${name}: { ${options.join(', ')} } }`);
    endpoint.rate += (caller.rate * share * times * (1 + errorRate)) / 100;
  }

  /** Chooses a component's cores and utilisation, and returns its cores and mean service time in ms. */
  private station(name: string, perInstance: number, latency = 0): { cores: number; time: number } {
    const cores = this.pick([1, 1, 2, 2, 3, 4, 6, 8]);
    const utilisation = this.between(0.2, 0.41);
    this.stations.push({ name, cores, utilisation, atWork: cores * utilisation * (1 + latency) });
    return { cores, time: (1000 * cores * utilisation) / perInstance };
  }

  private addServer({ name, endpoints, errorRate }: Service): void {
    const instances = this.pick([1, 1, 2, 3]);
    const rate = endpoints.reduce((sum, one) => sum + one.rate, 0);
    const latency = this.random.chance(0.25) ? this.between(0.2, 1.5) : 0;
    const { cores, time } = this.station(name, rate / instances, latency);
    const costs = endpoints.map(() => this.between(1, 4));
    const meanCost = endpoints.reduce((sum, one, i) => sum + one.rate * (costs[i] as number), 0) / rate;
    // Only a service without calls has a known response time, and a timeout that some requests reach.
    const isLeaf = endpoints.every(({ calls }) => calls.length === 0);
    const timeout = isLeaf ? ms((6 * time * (1 + latency) * Math.max(...costs)) / meanCost + 1) : '20s';
    for (const [i, line] of this.lines.entries()) this.lines[i] = line.replaceAll(`<${name} timeout>`, timeout);
    this.lines.push(
      `${name}:`,
      '  type: server',
      `  instances: ${instances}`,
      `  cores: ${cores}`,
      ...(latency > 0 ? [`  latency: ${this.distribution(latency * time)}`] : []),
      ...(errorRate > 0 ? [`  error rate: ${100 * errorRate}%`] : []),
      '  endpoints:',
      ...endpoints.map(({ name: endpoint, calls }, i) => {
        const serviceTime = this.distribution((time * (costs[i] as number)) / meanCost);
        return `    ${endpoint}: { service time: ${serviceTime}${calls.length > 0 ? `, calls: [${calls.join(', ')}]` : ''} }`;
      }),
    );
  }

  private addStore({ name, endpoints }: Service, writes: boolean): void {
    const caller = this.pick(endpoints);
    const hits = !writes && this.random.chance(0.5) ? this.pick([30, 70, 85]) : 0;
    if (hits > 0) this.lines.push(`${name}-cache: { type: cache, hit rate: ${hits}%, service time: 0.1ms }`);
    const { cores, time } = this.station(`${name}-db`, caller.rate * (1 - hits / 100));
    const type = writes ? 'server' : this.pick(['kv store', 'sql database']);
    this.lines.push(`${name}-db: { type: ${type}, cores: ${cores}, service time: ${this.distribution(time)} }`);
    caller.calls.push(`{ ${name}-db: { timeout: 60s${hits > 0 ? `, cache: ${name}-cache` : ''} } }`);
  }

  /** A queue ignores reads, so the clients write. */
  private addQueue(caller: Endpoint): true {
    const { cores, time } = this.station('mailer', caller.rate);
    this.lines[0] = (this.lines[0] as string).replace('rate:', 'reads: 0%, rate:');
    this.lines.push(
      'jobs: { type: queue, visibility timeout: 60s }',
      `mailer: { type: workers, queue: jobs, concurrency: ${cores}, cores: ${cores}, service time: ${this.distribution(time)} }`,
    );
    caller.calls.push('{ jobs: { timeout: 60s } }');
    return true;
  }
}

export const generateDesign = (seed: string): Generated => new Generator(seed).generate();
