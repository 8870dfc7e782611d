/** Splits requests by endpoint and into reads and writes, so that a healthy majority cannot hide a failing minority. */
import { isRejectedCas, type Operation } from './operation.ts';

/** The requests to one endpoint, of one kind, or both. Without either field, it has all requests. */
export interface RequestClass {
  readonly endpoint?: string;
  readonly kind?: 'reads' | 'writes' | 'other requests';
}

type Kind = NonNullable<RequestClass['kind']>;

const kindOf = ({ f }: Operation): Kind =>
  f === 'read' ? 'reads' : f === 'write' || f === 'post' || f === 'patch' ? 'writes' : 'other requests';

/** Returns a name such as `checkout`, `writes` or `checkout writes`. It is empty for the class of all requests. */
export const className = ({ endpoint, kind }: RequestClass): string =>
  [endpoint, kind].filter((part) => part !== undefined).join(' ');

/** Identifies a class. Unlike its name, it differs for the writes and an endpoint that is called `writes`. */
export const classKey = ({ endpoint = '', kind }: RequestClass): string => `${kind ?? ''}:${endpoint}`;

export const isWhole = ({ endpoint, kind }: RequestClass): boolean => endpoint === undefined && kind === undefined;

/** Returns whether every request of `inner` belongs to `outer`. */
export const covers = (outer: RequestClass, inner: RequestClass): boolean =>
  (outer.endpoint ?? inner.endpoint) === inner.endpoint && (outer.kind ?? inner.kind) === inner.kind;

export const isInClass = (request: Operation, { endpoint, kind }: RequestClass): boolean =>
  (endpoint === undefined || endpoint === request.endpoint) && (kind === undefined || kind === kindOf(request));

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

const rankOf = ({ endpoint, kind }: RequestClass): number =>
  (endpoint === undefined ? 0 : 1) + (kind === undefined ? 0 : 2);

/** Passes each request to one sink for each class that it belongs to. */
export class ByRequestClass<S extends { add(request: Operation): void }> {
  /** The sink of all requests. */
  readonly whole: S;
  private readonly create: (of: RequestClass) => S;
  private readonly entries = new Map<string, Entry<S>>();
  private readonly sinks = new Map<string | undefined, Partial<Record<Kind, readonly S[]>>>();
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
    let byKind = this.sinks.get(endpoint);
    if (byKind === undefined) this.sinks.set(endpoint, (byKind = {}));
    for (const sink of (byKind[kind] ??= this.sinksOf(endpoint, kind))) sink.add(served);
  }

  get(of: RequestClass): S | undefined {
    return this.entries.get(classKey(of))?.sink;
  }

  /** Returns the endpoints, the kinds and then their combinations, except those with the same requests as the whole or an earlier class. */
  parts(): readonly (readonly [RequestClass, S])[] {
    const sorted = [...this.entries.values()].sort(
      (a, b) => rankOf(a.of) - rankOf(b.of) || (className(a.of) < className(b.of) ? -1 : 1),
    );
    const distinct = new Map<string, readonly [RequestClass, S]>();
    for (const { of, sink, members } of sorted)
      if (!distinct.has(members.join())) distinct.set(members.join(), [of, sink]);
    return [...distinct.values()].slice(1);
  }

  /** Returns the sinks other than `whole`. */
  private sinksOf(endpoint: string | undefined, kind: Kind): readonly S[] {
    const classes: RequestClass[] = [
      {},
      { kind },
      ...(endpoint === undefined ? [] : [{ endpoint }, { endpoint, kind }]),
    ];
    const entries = classes.map((of) => this.entryOf(of));
    for (const { members } of entries) members.push(this.combinations);
    this.combinations++;
    return entries.slice(1).map(({ sink }) => sink);
  }

  private entryOf(of: RequestClass): Entry<S> {
    const entry = this.entries.get(classKey(of)) ?? { of, sink: this.create(of), members: [] };
    this.entries.set(classKey(of), entry);
    return entry;
  }
}
