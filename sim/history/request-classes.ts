/** Splits requests by endpoint, by shard and into reads and writes, so that a healthy majority cannot hide a failing minority. */
import { isRejectedCas, type Operation } from './operation.ts';

/** The requests that match every field. Without any, it has all requests. */
export interface RequestClass {
  readonly endpoint?: string;
  readonly kind?: 'reads' | 'writes' | 'other requests';
  /** The shard or log partition that holds their keys. */
  readonly shard?: string;
  /** Set if the class has not the requests but the work that they owe after their responses, such as `messages of jobs`. */
  readonly work?: string;
}

type Kind = NonNullable<RequestClass['kind']>;

const kindOf = ({ f }: Operation): Kind =>
  f === 'read' ? 'reads' : f === 'write' || f === 'post' || f === 'patch' ? 'writes' : 'other requests';

/** Returns a name such as `checkout`, `checkout writes` or `keys of db-2`. It is empty for the class of all requests. */
export function className({ endpoint, kind, shard, work }: RequestClass): string {
  const requests = [endpoint, kind, work].filter((part) => part !== undefined).join(' ');
  if (shard === undefined) return requests;
  return requests === '' ? `keys of ${shard}` : `${requests} with keys of ${shard}`;
}

/** Identifies a class. Unlike its name, it differs for the writes and an endpoint that is called `writes`. */
export const classKey = ({ endpoint = '', kind, shard = '', work }: RequestClass): string =>
  `${work ?? kind ?? ''}:${shard}:${endpoint}`;

export const isWhole = ({ endpoint, kind, shard, work }: RequestClass): boolean =>
  (endpoint ?? kind ?? shard ?? work) === undefined;

/** Returns whether every request of `inner` belongs to `outer`. */
export const covers = (outer: RequestClass, inner: RequestClass): boolean =>
  outer.work === inner.work &&
  (['endpoint', 'kind', 'shard'] as const).every((field) => (outer[field] ?? inner[field]) === inner[field]);

export const isInClass = (request: Operation, { endpoint, kind, shard }: RequestClass): boolean =>
  (endpoint === undefined || endpoint === request.endpoint) &&
  (kind === undefined || kind === kindOf(request)) &&
  (shard === undefined || request.shards?.includes(shard) === true);

/** Returns the same requests with the keys of all shards. */
export const withAllKeys = <C extends RequestClass>({ shard: _shard, ...others }: C): Omit<C, 'shard'> => others;

/** Returns the name of the shard that a node would belong to. The replicas of `db-2` are named `db-2.1`, `db-2.2` and so on. */
export const shardOfNode = (node: string): string => node.replace(/\.\d+$/, '');

/** Returns whether two names are those of shards of one component, such as `db-2` and `db-7`. */
export const areSiblings = (shard: string, other: string): boolean =>
  shard.replace(/-\d+$/, '-') === other.replace(/-\d+$/, '-');

/**
 * Within a class, a rejected compare-and-set counts as served. How many are rejected depends on the stored values, and
 * in a small class all of them can be while the system is healthy.
 */
export const asServed = (request: Operation): Operation =>
  isRejectedCas(request) ? { ...request, outcome: 'ok' } : request;

interface Entry<S> {
  readonly of: RequestClass;
  readonly sink: S;
  /** The numbers of the combinations of endpoint and kind that the class has. */
  readonly members: number[];
}

/** The classes of one combination of endpoint and kind. */
interface Combination<S> {
  readonly number: number;
  readonly classes: readonly RequestClass[];
  /** Their sinks other than `whole`. */
  readonly sinks: readonly S[];
  readonly byShard: Map<string, readonly S[]>;
}

const rankOf = ({ endpoint, kind, shard }: RequestClass): number =>
  (endpoint === undefined ? 0 : 1) + (kind === undefined ? 0 : 2) + (shard === undefined ? 0 : 4);

/** Passes each request to one sink for each class that it belongs to. */
export class ByRequestClass<S extends { add(request: Operation): void }> {
  /** The sink of all requests. */
  readonly whole: S;
  private readonly create: (of: RequestClass) => S;
  private readonly entries = new Map<string, Entry<S>>();
  private readonly byEndpoint = new Map<string | undefined, Partial<Record<Kind, Combination<S>>>>();
  private combinations = 0;

  constructor(create: (of: RequestClass) => S) {
    this.create = create;
    this.whole = this.entryOf({}).sink;
  }

  add(request: Operation): void {
    this.whole.add(request);
    if (request.afterLoad === true) return;
    const served = asServed(request);
    const { endpoint } = request;
    const kind = kindOf(request);
    let byKind = this.byEndpoint.get(endpoint);
    if (byKind === undefined) this.byEndpoint.set(endpoint, (byKind = {}));
    const combination = (byKind[kind] ??= this.combinationOf(endpoint, kind));
    for (const sink of combination.sinks) sink.add(served);
    if (request.shards === undefined) return;
    for (const shard of request.shards) for (const sink of this.sinksOfShard(combination, shard)) sink.add(served);
  }

  get(of: RequestClass): S | undefined {
    return this.entries.get(classKey(of))?.sink;
  }

  /** Returns the sinks of a shard's keys in each class, even the empty ones. There is none if no request reaches the shard's component. */
  ofShard(shard: string): readonly S[] {
    const classes = this.parts().map(([of]) => of);
    if (!classes.some((of) => of.shard !== undefined && areSiblings(of.shard, shard))) return [];
    return [{}, ...classes.filter((of) => of.shard === undefined)].map((of) => this.entryOf({ ...of, shard }).sink);
  }

  /** Returns the endpoints, the kinds, their combinations and then the shards, except those with the same requests as the whole or an earlier class. */
  parts(): readonly (readonly [RequestClass, S])[] {
    const sorted = [...this.entries.values()].sort(
      (a, b) => rankOf(a.of) - rankOf(b.of) || (className(a.of) < className(b.of) ? -1 : 1),
    );
    const distinct = new Map<string, readonly [RequestClass, S]>();
    for (const { of, sink, members } of sorted) {
      const requests = `${members.join()} ${of.shard}`;
      if (!distinct.has(requests)) distinct.set(requests, [of, sink]);
    }
    return [...distinct.values()].slice(1);
  }

  private combinationOf(endpoint: string | undefined, kind: Kind): Combination<S> {
    const classes: RequestClass[] = [
      {},
      { kind },
      ...(endpoint === undefined ? [] : [{ endpoint }, { endpoint, kind }]),
    ];
    const number = this.combinations++;
    return { number, classes, sinks: this.join(classes, number).slice(1), byShard: new Map() };
  }

  private sinksOfShard({ number, classes, byShard }: Combination<S>, shard: string): readonly S[] {
    return byShard.getOrInsertComputed(shard, () =>
      this.join(
        classes.map((of) => ({ ...of, shard })),
        number,
      ),
    );
  }

  /** Adds a combination to its classes, and returns their sinks. */
  private join(classes: readonly RequestClass[], combination: number): readonly S[] {
    const entries = classes.map((of) => this.entryOf(of));
    for (const { members } of entries) members.push(combination);
    return entries.map(({ sink }) => sink);
  }

  private entryOf(of: RequestClass): Entry<S> {
    const entry = this.entries.get(classKey(of)) ?? { of, sink: this.create(of), members: [] };
    this.entries.set(classKey(of), entry);
    return entry;
  }
}
