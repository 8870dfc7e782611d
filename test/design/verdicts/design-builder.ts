/** Builds one subsystem of a generated design from a list of choices. */
import { CALL_SETTINGS, COMPONENT_SETTINGS, LIMITER_SETTINGS, type Fields, type Groups } from './harmless-settings.ts';

/** A component that others can call. */
export interface Callee {
  readonly name: string;
  /** The checks that a write to it exercises. */
  readonly checks: readonly string[];
  /** A read returns the last write. */
  readonly isRegister?: boolean;
  /** A write to it ends up in a store. */
  readonly stores?: boolean;
  /** Only servers and workers can route to shards. */
  readonly isSharded?: boolean;
  readonly isServer?: boolean;
  readonly isReplicated?: boolean;
  /** The endpoints that its clients must name. */
  readonly endpoints?: readonly string[];
}

export class Builder {
  readonly components: Record<string, Fields> = {};
  readonly checks = new Set(['latency', 'availability', 'error rate', 'p95']);
  readonly actions: Fields[] = [];
  isLinearizable = true;
  hasReader = false;
  private readonly callees: Callee[] = [];
  private readonly choices: readonly number[];
  private readonly prefix: string;
  private next = 0;

  constructor(choices: readonly number[], prefix: string) {
    this.choices = choices;
    this.prefix = prefix;
  }

  pick<T>(...options: readonly T[]): T {
    return options[(this.choices[this.next++ % this.choices.length] ?? 0) % options.length] as T;
  }

  add(type: string, fields: Fields = {}): string {
    return this.addExactly(type, { ...fields, ...this.mix(COMPONENT_SETTINGS[type] ?? []) });
  }

  addExactly(type: string, fields: Fields): string {
    const name = `${this.prefix}${Object.keys(this.components).length}`;
    this.components[name] = { type, ...fields };
    return name;
  }

  /** Picks an entry from about a quarter of the groups. */
  mix(groups: Groups): Fields {
    return Object.assign(
      {},
      ...groups.map((group) => (this.pick(false, false, false, true) ? this.pick(...group) : {})),
    );
  }

  /** Adds an operator action in one of three cases. */
  maybe(action: Fields): void {
    if (this.pick(false, false, true)) this.actions.push({ ...action, at: '3s' });
  }

  /** Returns calls to new servers that store nothing, which come before a server's other calls. */
  sideCalls(): Record<string, Fields> {
    const plain = (fields: Fields = {}): string => this.add('server', fields);
    const broken = (): string => this.addExactly('server', { 'error rate': '50%' });
    return this.pick<() => Record<string, Fields>>(
      () => ({}),
      () => ({}),
      () => ({}),
      () => ({ [broken()]: this.pick<Fields>({ optional: 'yes' }, { async: 'yes' }) }),
      () => ({
        [plain({ instances: 2 })]: {
          share: '50%',
          times: 3,
          ...this.pick({}, { parallel: 'yes' }, { 'network delay': '1ms' }),
        },
      }),
      () => ({ [broken()]: { fallback: this.pick(() => 'empty', plain)() } }),
      () => ({
        [plain({ endpoints: { lookup: { 'service time': '2ms', latency: '1ms', 'error rate': '0%' } } })]: {
          endpoint: 'lookup',
          fallback: 'stale',
        },
      }),
      () => this.regionalCall(),
      () => {
        const main = plain();
        const backup = plain();
        return { [this.add('load balancer', { calls: [main, backup], backup, embedded: this.pick('yes', 'no') })]: {} };
      },
      () => {
        const limiter = this.addExactly('rate limiter', {
          rate: '5000/s',
          calls: plain(),
          ...this.mix(LIMITER_SETTINGS),
        });
        return { [limiter]: { 'expected rejection': 'rate limited' } };
      },
      () => {
        const a = plain();
        const b = plain();
        return { [this.add('load balancer', { calls: [a, b], weights: { [a]: 3, [b]: 1 } })]: {} };
      },
      () => {
        const a = plain({ endpoints: { one: {} } });
        const b = plain({ endpoints: { two: {} } });
        return { [this.add('load balancer', { calls: [a, b], routes: { one: a, two: b } })]: { endpoint: 'one' } };
      },
      () => {
        const cache = this.addExactly('cache', {
          'write policy': 'write back',
          'flush interval': '100ms',
          calls: this.addExactly('kv store', {}),
        });
        // A client's read must not return this value, because no write reaches the cache.
        return { [cache]: { as: 'read', for: 'writes' } };
      },
      () => {
        const database = this.addExactly('sql database', { shards: 2, sharding: 'range' });
        return { [database]: { for: 'writes', update: this.pick('unprotected', 'lock') } };
      },
      () => {
        const pooled = plain();
        return { [pooled]: { pool: 5 }, [plain()]: { holding: pooled } };
      },
    )();
  }

  private regionalCall(): Record<string, Fields> {
    const region = 'east';
    const prefer = 'same region';
    const spread = this.addExactly('server', { instances: 2, region: [region, 'west'] });
    const near = this.pick(
      () => this.add('load balancer', { region, prefer, calls: spread }),
      () => this.add('server', { region, calls: { [spread]: { prefer } } }),
    );
    return { [near()]: { async: 'yes' } };
  }

  serviceTime(): Fields {
    return this.pick(
      {},
      { 'service time': '2ms' },
      { 'service time': 'exponential 2ms' },
      { 'service time': 'between 1ms and 4ms', cores: 2 },
    );
  }

  callee(allows: (callee: Callee) => boolean = ({ isSharded }) => isSharded !== true): Callee {
    const allowed = this.callees.filter(allows).toReversed();
    return allowed.length > 0 ? this.pick(...allowed) : this.server([]);
  }

  /** Returns a component that a consumer writes to after the client has received its response. */
  later(): Callee {
    const callee = this.callee();
    if (callee.stores === true) this.isLinearizable = false;
    return callee;
  }

  offer(callee: Callee): Callee {
    this.callees.push(callee);
    return callee;
  }

  server(callees: readonly Callee[]): Callee {
    const last = callees.at(-1);
    const calls = this.sideCalls();
    for (const callee of callees) {
      const cache = callee === last && last.isRegister === true ? this.pick('', '', '', '', 'option', 'call') : '';
      const name = cache === '' ? undefined : this.add('cache');
      if (name !== undefined) this.maybe({ flush: name });
      if (cache === 'call') calls[name as string] = {};
      this.isLinearizable &&= name === undefined;
      calls[callee.name] = {
        ...this.pick(
          {},
          { retries: 2 },
          { connections: 'multiplexed' },
          { 'circuit breaker': 'opens after 5 failures for 1s' },
          callee === last ? {} : { for: 'writes' },
          callee.isServer === true ? { routing: 'random' } : {},
        ),
        ...this.mix(CALL_SETTINGS),
        ...(callee.isReplicated === true && this.pick(false, true) ? { 'read from': 'primary' } : {}),
        ...(cache === 'option' ? { cache: name, ...this.pick({}, { 'cache timeout': '50ms' }) } : {}),
      };
    }
    const name = this.add('server', {
      ...this.serviceTime(),
      instances: this.pick(1, 2),
      ...(Object.keys(calls).length === 0 ? {} : { calls }),
    });
    const fields = this.components[name] as Fields;
    if (last?.isRegister === true && last.isServer !== true && this.pick(false, false, true))
      fields[this.pick('readiness probe', 'liveness probe')] = { every: '1s', through: last.name };
    if (!('autoscale' in fields)) this.maybe({ scale: name, to: 3 });
    if (this.pick(false, false, false, true)) {
      Object.assign(fields, { drain: '1s', 'endpoint delay': '100ms' });
      const release = this.add('release', {
        slowdown: '1.5x',
        target: name,
        at: '2s',
        'startup time': 'after 200ms',
        'max surge': this.pick<unknown>(1, '50%'),
        'max unavailable': 0,
        'service time': '2ms',
        'error rate': '0%',
        strategy: this.pick('rolling', 'canary'),
      });
      this.maybe({ rollback: release });
    }
    return this.offer({
      name,
      checks: callees.flatMap(({ checks }) => checks),
      isRegister: last?.isRegister === true,
      stores: callees.some(({ stores }) => stores),
      isServer: true,
    });
  }

  clients({ name, checks, isRegister, isServer, endpoints }: Callee): void {
    const address =
      isServer === true && this.pick(false, false, true) ? this.add('load balancer', { calls: name }) : undefined;
    const dns = address && this.add('dns', { calls: address });
    if (dns !== undefined) this.maybe({ 'shift traffic': dns, to: address });
    this.add('clients', {
      ...(endpoints && this.pick<Fields>({ endpoints }, { endpoint: endpoints[0] })),
      rate: this.pick('8/s', '12/s', '20/s'),
      reads: this.pick('40%', '20%'),
      keys: this.pick(3, 20),
      calls: { [dns ?? name]: this.mix(CALL_SETTINGS) },
    });
    for (const check of checks) this.checks.add(check);
    this.hasReader ||= isRegister === true;
  }
}
