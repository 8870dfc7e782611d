/**
 * The staleness check of a YAML design. Each store must be linearizable for the clients that received or waited for its values, which
 * covers delayed writes, for its direct callers, and for the callers that got copies of its values, whatever they did with them.
 */
import { withPlot } from '../../sim/check/core/plot.ts';
import { UNKNOWN_VALUE } from '../../models/base/component-request.ts';
import { clientOfRequest, requestIdOf } from '../../sim/history/request-ids.ts';
import {
  checkOptions,
  durationText,
  forEachScope,
  linearizable,
  register,
  withOperations,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { forComponent, notEvaluated } from './component-verdicts.ts';
import { watchCopies, type CopiedSource } from './copied-reads.ts';
import {
  asOperations,
  clientAccesses,
  completedWrites,
  readsIn,
  writesIn,
  writesSeenByClients,
  type Access,
  type ClientAccess,
  type RequestRoute,
} from './read-histories.ts';
import { receivedCalls, requestOf, sentCalls } from '../observation/received-calls.ts';
import { staleReadPlot } from './stale-read-plot.ts';
import { sessionVerdict, type SessionRule } from './session-reads.ts';

/** A component that serves reads. */
export interface ReadSource {
  readonly name: string;
  readonly nodes: readonly NodeRef[];
  /** The nodes that take its writes, if they are not `nodes`. */
  readonly writtenAt?: readonly NodeRef[];
  /** Set if a command does not write its key. */
  readonly ignoresCommands?: true;
  /** Set if it applies every attempt of a write. */
  readonly appliesRetries?: true;
}

/** The options of `freshReads`. */
export interface FreshReadsOptions {
  /** The name of the check. */
  readonly name: string;
  /** All components that serve reads. */
  readonly stores: readonly ReadSource[];
  /** The requests of the clients. */
  readonly routes: readonly RequestRoute[];
  /**
   * The components whose responses are cached.
   * @defaultValue None.
   */
  readonly copies?: readonly CopiedSource[];
  /**
   * The name of the only store to check.
   * @defaultValue All stores are checked.
   */
  readonly only?: string;
  /**
   * The clients whose reads are checked.
   * @defaultValue All reads are checked.
   */
  readonly clients?: readonly NodeRef[];
  /**
   * The longest time, in microseconds, by which a read may be out of date (bounded staleness).
   * @defaultValue `0`
   */
  readonly staleness?: Micros;
  /**
   * A session guarantee to check for the reads of clients, instead of linearizability.
   * @defaultValue None.
   */
  readonly session?: SessionRule | undefined;
}

const OPTIONS: OptionFields<FreshReadsOptions> = {
  name: 'the name of the check',
  stores: 'a list of the components that serve reads',
  routes: 'a list of the client groups and their endpoints',
  copies: true,
  only: true,
  clients: true,
  staleness: true,
  session: true,
};

const responseText = (id: string, { key, value }: Access): string => `${id}\n${key}\n${String(value)}`;

/** The traffic of one store. */
class Traffic {
  readonly reads: readonly Access[];
  readonly writes: readonly Access[];
  /** The reads of clients that returned its values. */
  readonly served: ClientAccess[] = [];
  /** The reads of any caller that may have returned a copy of its values. */
  readonly copied: Access[] = [];
  /** The reads of clients that waited for its values but did not return them, by request id. */
  readonly waiting = new Map<string, ClientAccess>();
  /** The number of reads that returned the value of this store or another. */
  ambiguous = 0;
  private responses: ReadonlySet<string> | undefined;

  constructor(reads: readonly Access[], writes: readonly Access[]) {
    this.reads = reads;
    this.writes = writes;
  }

  /** Returns whether it has returned the value of `read` for a request, for a client or, with `''`, for any caller. */
  hasReturned(read: Access, to: string): boolean {
    this.responses ??= new Set(
      this.reads.flatMap((one) =>
        [requestIdOf(one.id), clientOfRequest(one.id), ''].map((id) => responseText(id, one)),
      ),
    );
    return this.responses.has(responseText(to, read));
  }
}

/** Returns the stores whose value a caller may have read. A cache returns a value that it has loaded for another request. */
function sourcesOf(read: Access, candidates: readonly Traffic[]): readonly Traffic[] {
  if (candidates.length < 2) return candidates;
  const direct = candidates.find((store) => store.hasReturned(read, requestIdOf(read.id)));
  if (direct !== undefined) return [direct];
  const loaded = [clientOfRequest(read.id), ''].map((to) => candidates.filter((store) => store.hasReturned(read, to)));
  return loaded.find((stores) => stores.length > 0) ?? candidates;
}

/** Returns the one of `stores` whose value a read returned. If there are several, it counts the read as ambiguous for each. */
function attribute(
  read: Access,
  stores: readonly string[],
  traffic: ReadonlyMap<string, Traffic>,
): Traffic | undefined {
  if (read.value === undefined || read.value === UNKNOWN_VALUE) return undefined;
  const sources = sourcesOf(
    read,
    stores.flatMap((store) => traffic.get(store) ?? []),
  );
  if (sources.length === 1) return sources[0];
  for (const source of sources) source.ambiguous++;
  return undefined;
}

function addClientRead(read: ClientAccess, traffic: ReadonlyMap<string, Traffic>): void {
  const { reads = [], awaits = [] } = read.route ?? {};
  const source = attribute(read, reads, traffic);
  source?.served.push(read);
  for (const store of [reads, ...awaits].flat().map((name) => traffic.get(name)))
    if (store !== source) store?.waiting.set(read.id, read);
}

function markStored(writes: ReadonlyMap<string, ClientAccess>, traffic: ReadonlyMap<string, Traffic>): void {
  for (const [store, received] of traffic)
    for (const { id } of received.writes) {
      const write = writes.get(requestIdOf(id));
      if (write?.route === undefined) continue;
      const { reads = [], awaits = [] } = write.route;
      for (const group of [reads, ...awaits])
        if (group.includes(store)) write.storedFor = [...new Set([...(write.storedFor ?? []), ...group])];
    }
}

type Limit = Required<Pick<FreshReadsOptions, 'name' | 'staleness' | 'session'>>;

function registerVerdict({ name, staleness }: Limit, accesses: readonly Access[], view: RunView): Verdict {
  const known = view.operations.length;
  const operations = asOperations(accesses, known, staleness);
  const checked = linearizable(register(), { name })
    .begin(withOperations(view, () => operations))
    .finish();
  const verdict = withPlot(checked, view, () => staleReadPlot(operations, staleness));
  if (verdict.status === 'held' && staleness > 0)
    return { ...verdict, message: `no read is more than ${durationText(staleness)} out of date` };
  if (verdict.witness === undefined) return verdict;
  const { sentence, at, operations: cited, explained, facts } = verdict.witness;
  if (staleness > 0) {
    const message = `a read is more than ${durationText(staleness)} out of date: ${sentence}`;
    return { ...verdict, message, witness: { sentence: message, at, operations: cited.filter((id) => id < known) } };
  }
  if ([...cited, ...(explained?.order ?? [])].every((id) => id < known)) return verdict;
  // Calls between components are not in the history, so the witness cannot list them.
  return { ...verdict, witness: { sentence, at, operations: [], facts: { kind: facts?.['kind'] } } };
}

function storeVerdict(
  limit: Limit,
  store: string,
  traffic: Traffic,
  writes: ReadonlyMap<string, ClientAccess>,
  view: RunView,
  isChecked: (read: Access) => boolean,
): Verdict {
  const { name, session } = limit;
  const { served, copied, waiting, ambiguous } = traffic;
  const sent = traffic.reads.filter(isChecked);
  if (served.length + ambiguous + (session ? waiting.size : sent.length + copied.length) === 0)
    return {
      ...notEvaluated(name, sent.length === 0 ? `no read was sent to ${store}` : `no client read a value of ${store}`),
      irrelevant: true,
    };
  const answered = sent.filter(({ to }) => to < Infinity);
  const awaited = [...answered, ...copied].flatMap((read) => {
    const cause = waiting.get(requestIdOf(read.id));
    return cause?.key === read.key ? { ...read, from: cause.from, to: Math.max(read.to, cause.to) } : [];
  });
  const verdicts: Verdict[] = [];
  const evaluate = (reads: readonly Access[], written: () => readonly Access[]): void => {
    if (reads.length > 0 && verdicts.at(-1)?.status !== 'violated')
      verdicts.push(registerVerdict(limit, [...reads, ...written()], view));
  };
  if (session === undefined) {
    evaluate(served, () => writesSeenByClients(store, traffic.writes, writes, served));
    evaluate(answered, () => traffic.writes);
    evaluate(copied, () => completedWrites(traffic.writes, writes));
    evaluate(awaited, () => writesSeenByClients(store, traffic.writes, writes, []));
  } else {
    const seen = awaited.map((read) => ({ ...(waiting.get(requestIdOf(read.id)) as Access), value: read.value }));
    verdicts.push(
      sessionVerdict(
        name,
        session,
        [...served, ...seen],
        writesSeenByClients(store, traffic.writes, writes, served),
        view,
      ),
    );
  }
  if (ambiguous > 0)
    verdicts.push(
      notEvaluated(name, `${ambiguous} cached responses may have come from ${store} or from another store`),
    );
  const [worst] = ['violated', 'undecided', 'held'].flatMap((status) =>
    verdicts.filter((one) => one.status === status),
  );
  if (worst?.status === 'held' && traffic.writes.length === 0) {
    const why = `no write reached ${store}, so no read could be stale; check \`reads\` of the clients`;
    return { ...notEvaluated(name, why), irrelevant: true };
  }
  return worst ?? notEvaluated(name, `${store} responded to none of ${sent.length} reads`);
}

/** Checks that no read is stale: the reads and writes of each store are linearizable, for its callers and for clients. */
export function freshReads(options: FreshReadsOptions): Check {
  const {
    name,
    stores,
    routes,
    copies = [],
    only,
    clients,
    staleness = 0,
    session,
  } = checkOptions(options, OPTIONS, 'freshReads');
  const isChecked = (read: Access): boolean => clients?.some(({ id }) => id === clientOfRequest(read.id)) ?? true;
  const description = {
    ...linearizable(register(), { name }),
    ...(staleness > 0 && { promise: `no read is more than ${durationText(staleness)} out of date` }),
    ...(session && { promise: `each session has the guarantee “${session.guarantee}”` }),
  };
  return {
    ...description,
    begin(view) {
      const calls = sentCalls(
        view,
        routes.map((route) => route.clients),
      );
      const watched = stores.map((store) => ({
        ...store,
        reads: receivedCalls(view, store.nodes),
        writes: receivedCalls(view, store.writtenAt ?? store.nodes),
      }));
      const copiedReads = copies.map((source) => watchCopies(view, source));
      return {
        finish() {
          const traffic = new Map<string, Traffic>();
          for (const store of watched) {
            const writes = store.writes.filter(
              (call) => store.ignoresCommands !== true || requestOf(call)?.op !== 'do',
            );
            traffic.set(store.name, new Traffic(readsIn(store.reads), writesIn(writes, store.appliesRetries)));
          }
          const writes = new Map<string, ClientAccess>();
          for (const access of clientAccesses(view.operations, calls, routes)) {
            if (access.f === 'write') writes.set(access.id, access);
            else if (isChecked(access)) addClientRead(access, traffic);
          }
          for (const [read, sources] of copiedReads.flatMap((list) => list()))
            if (isChecked(read)) attribute(read, sources, traffic)?.copied.push(read);
          markStored(writes, traffic);
          const verdicts = [...traffic]
            .filter(([store]) => store === (only ?? store))
            .map(
              ([store, own]) =>
                [store, storeVerdict({ name, staleness, session }, store, own, writes, view, isChecked)] as const,
            );
          const relevant = verdicts.filter(([, { irrelevant }]) => irrelevant !== true);
          const checks = (relevant.length > 0 ? relevant : verdicts).map(
            ([store, verdict]) =>
              [
                store,
                forComponent({ name: store }, { ...description, begin: () => ({ finish: () => verdict }) }),
              ] as const,
          );
          return forEachScope(Object.fromEntries(checks)).begin(view).finish();
        },
      };
    },
  };
}
