/** Where the requests of a YAML design go: which components a client's writes reach, and which store answers its reads. */
import type { CallDesign, ComponentDesign } from '../language/topology.ts';
import { BUFFERS, doesThings } from '../requests.ts';

/** Whether a request that succeeded has reached, or will reach, a component. */
export type Reach = 'never' | 'sometimes' | 'always';

const RANK: readonly Reach[] = ['never', 'sometimes', 'always'];

/** A request takes all of these routes. */
const onAny = (routes: readonly Reach[]): Reach => RANK.findLast((reach) => routes.includes(reach)) ?? 'never';

/** A request takes one of these routes. */
const onOne = (routes: readonly Reach[]): Reach =>
  routes.every((reach) => reach === routes[0]) ? (routes[0] ?? 'never') : 'sometimes';

/** The components that respond to a read with the last value written to its key. */
const REGISTERS: readonly string[] = ['store', 'database', 'projection', 'event store', 'outbox service'];

/** The components that publish an event of their own for a request. A consumer stores it under the request's id, not its key. */
const REKEYING: readonly string[] = ['outbox service'];

interface RouteFilter {
  /** Counts only routes on which the source waits for the target. */
  readonly waited?: boolean;
  /** Counts only routes on which a write keeps its key. */
  readonly keyed?: boolean;
}

/** Returns the name under which the design lists a component. Shards have the name of their store. */
export const componentName = (part: ComponentDesign): string => part.of ?? part.name;

export class Routes {
  private readonly parts: readonly ComponentDesign[];
  private readonly named: ReadonlyMap<string, ComponentDesign>;

  /** The consumers and followers of each component. */
  private readonly consumers = new Map<unknown, ComponentDesign[]>();
  private readonly tables = new Map<string, ReadonlyMap<ComponentDesign, Reach>>();

  constructor(parts: readonly ComponentDesign[]) {
    this.parts = parts;
    this.named = new Map(parts.map((part) => [part.name, part]));
    for (const part of parts) {
      const source = part.values['takes from'] ?? part.values['follows'];
      if (source !== undefined) this.consumers.set(source, [...this.consumersOf(source), part]);
    }
  }

  /** The components that create writes or jobs: clients that do not only read, and workers that have no queue. */
  get writers(): readonly ComponentDesign[] {
    return this.parts.filter((part) =>
      part.is === 'clients'
        ? this.readShare(part) < 1
        : part.is === 'workers' && part.values['takes from'] === undefined,
    );
  }

  /** The clients that send reads. */
  get readers(): readonly ComponentDesign[] {
    return this.parts.filter((part) => part.is === 'clients' && this.readShare(part) > 0);
  }

  /** Whether the writes of `source` reach the component `target`. */
  reach(source: ComponentDesign, target: string, { waited = false, keyed = false }: RouteFilter = {}): Reach {
    const ends = waited ? BUFFERS : keyed ? REKEYING : [];
    const key = `${waited} ${keyed} ${target}`;
    let table = this.tables.get(key);
    if (table === undefined) this.tables.set(key, (table = this.reachTable(target, ends)));
    return table.get(source) ?? 'never';
  }

  /** The components that a write passes on its way to `target`, including `target`. */
  upstreamOf(target: string): readonly ComponentDesign[] {
    return this.parts.filter((part) => this.reach(part, target) !== 'never');
  }

  /** The component whose values the reads of `clients` return. Undefined if they return no stored value, or those of several components. */
  readSource(clients: ComponentDesign): ComponentDesign | undefined {
    const known = new Map<ComponentDesign, ComponentDesign | undefined>();
    const from = (part: ComponentDesign | undefined): ComponentDesign | undefined => {
      if (part === undefined || REGISTERS.includes(part.is)) return part;
      if (BUFFERS.includes(part.is)) return undefined;
      if (known.has(part)) return known.get(part);
      const calls = part.calls.filter(({ values }) => values['for'] !== 'writes' && values['optional'] !== true);
      // A load balancer sends a read to any backend. A server responds with the response to its last call.
      const sources = (part.is === 'balancer' ? calls : calls.slice(-1)).map(({ to }) => from(this.named.get(to)));
      const isSingle = new Set(sources.map((one) => one && componentName(one))).size === 1;
      known.set(part, isSingle ? sources[0] : undefined);
      return known.get(part);
    };
    return from(clients);
  }

  /** The first component of this type that `part` calls. */
  callee(part: ComponentDesign, is: string): ComponentDesign | undefined {
    return part.calls.map(({ to }) => this.named.get(to)).find((one) => one?.is === is);
  }

  /** Whether the requests of `clients` are commands, which have an id, instead of reads and writes of keys. */
  sendsCommands(clients: ComponentDesign): boolean {
    return doesThings(clients, this.named);
  }

  private readShare(clients: ComponentDesign): number {
    return this.sendsCommands(clients) ? 0 : ((clients.values['reads'] as number | undefined) ?? 1);
  }

  private consumersOf(name: unknown): readonly ComponentDesign[] {
    return this.consumers.get(name) ?? [];
  }

  /** Iterates to a fixed point, because routes can form a cycle: a worker can feed its own queue. */
  private reachTable(target: string, ends: readonly string[]): ReadonlyMap<ComponentDesign, Reach> {
    const table = new Map<ComponentDesign, Reach>();
    const from = (part: ComponentDesign): Reach => table.get(part) ?? 'never';
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const part of this.parts.toReversed()) {
        const isCutOff = ends.includes(part.is);
        const reach = componentName(part) === target ? 'always' : isCutOff ? 'never' : this.onward(part, from);
        hasChanged ||= reach !== from(part);
        table.set(part, reach);
      }
    }
    return table;
  }

  private onward(part: ComponentDesign, from: (next: ComponentDesign) => Reach): Reach {
    const called = (): Reach[] => part.calls.map((call) => this.alongCall(call, from));
    switch (part.is) {
      case 'balancer':
        return onOne(called());
      case 'queue':
        return onOne(this.consumersOf(part.name).map(from));
      case 'log':
      case 'stream':
        return onAny(this.consumersOf(part.name).map(from));
      case 'event store':
        return onAny(this.subscribers(part.name, 'asked').map(from));
      case 'reactor':
        return onAny([...called(), ...this.subscribers(part.values['follows'], part.values['appends']).map(from)]);
      case 'outbox service':
        return onOne(this.publishersOf(part).map(from));
      case 'relay':
        return onAny([this.callee(part, 'queue')].flatMap((queue) => (queue === undefined ? [] : [from(queue)])));
      // A monitor only reads, and inbox workers keep their effects under keys of their own.
      case 'monitor':
        return 'never';
      default:
        return part.is === 'workers' && part.values['inbox'] !== undefined ? 'never' : onAny(called());
    }
  }

  private alongCall({ to, values }: CallDesign, from: (next: ComponentDesign) => Reach): Reach {
    const callee = this.named.get(to);
    if (callee === undefined || values['for'] === 'reads') return 'never';
    const reach = from(callee);
    return reach === 'always' && values['optional'] === true ? 'sometimes' : reach;
  }

  /** The followers of an event store that receive events of this type. */
  private subscribers(store: unknown, type: unknown): readonly ComponentDesign[] {
    return this.consumersOf(store).filter(({ values }) => (values['reacts to'] ?? 'asked') === type);
  }

  /** The next stop of an outbox service's events: the relays of its database, or its queue. */
  private publishersOf(service: ComponentDesign): readonly ComponentDesign[] {
    if ((service.values['tells'] ?? 'by outbox') !== 'by outbox') return [this.callee(service, 'queue') ?? []].flat();
    const database = this.callee(service, 'database');
    return this.parts.filter((part) => part.is === 'relay' && this.callee(part, 'database') === database);
  }
}
