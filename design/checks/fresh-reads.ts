/**
 * The staleness check of a YAML design. Each store must be linearizable twice: for the clients that received its values, which covers
 * caches and delayed writes, and for its direct callers, which covers reads whose value no client receives.
 */
import {
  checkOptions,
  forEachScope,
  linearizable,
  register,
  withOperations,
  type Check,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { UNKNOWN_VALUE } from '../../models/cache/hit-rate.ts';
import { forComponent, notEvaluated } from './component-verdicts.ts';
import {
  asOperations,
  clientAccesses,
  readsIn,
  writesIn,
  writesSeenByClients,
  type Access,
  type ClientAccess,
  type RequestRoute,
} from './read-histories.ts';
import { receivedCalls, requestOf, sentCalls } from './received-calls.ts';
import { clientOfRequest, requestIdOf } from './request-scope.ts';

/** A component that serves reads. */
export interface ReadSource {
  readonly name: string;
  readonly nodes: readonly NodeRef[];
  /** The nodes that take its writes, if they are not `nodes`. */
  readonly writtenAt?: readonly NodeRef[];
  /** Set if a command does not write its key. */
  readonly ignoresCommands?: true;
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
   * The name of the only store to check.
   * @defaultValue All stores are checked.
   */
  readonly only?: string;
  /**
   * The clients whose reads are checked.
   * @defaultValue All reads are checked.
   */
  readonly clients?: readonly NodeRef[];
}

const OPTIONS: OptionFields<FreshReadsOptions> = {
  name: 'the name of the check',
  stores: 'a list of the components that serve reads',
  routes: 'a list of the client groups and their endpoints',
  only: true,
  clients: true,
};

const responseText = (id: string, { key, value }: Access): string => `${id}\n${key}\n${String(value)}`;

/** The traffic of one store. */
class Traffic {
  readonly reads: readonly Access[];
  readonly writes: readonly Access[];
  /** The reads of clients that returned its values. */
  readonly served: ClientAccess[] = [];
  /** The number of reads of clients that returned the value of this store or another. */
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

/** Returns the stores whose value a client may have read. A cache returns a value that it has loaded for another request. */
function sourcesOf(read: ClientAccess, candidates: readonly Traffic[]): readonly Traffic[] {
  if (candidates.length < 2) return candidates;
  const direct = candidates.find((store) => store.hasReturned(read, read.id));
  if (direct !== undefined) return [direct];
  const loaded = [clientOfRequest(read.id), ''].map((to) => candidates.filter((store) => store.hasReturned(read, to)));
  return loaded.find((stores) => stores.length > 0) ?? candidates;
}

function markStored(writes: ReadonlyMap<string, ClientAccess>, traffic: ReadonlyMap<string, Traffic>): void {
  for (const [store, received] of traffic)
    for (const { id } of received.writes) {
      const write = writes.get(requestIdOf(id));
      if (write?.route?.reads?.includes(store) === true) write.isStored = true;
    }
}

function registerVerdict(name: string, accesses: readonly Access[], view: RunView): Verdict {
  const known = view.operations.length;
  const operations = asOperations(accesses, known);
  const verdict = linearizable(register(), { name })
    .begin(withOperations(view, () => operations))
    .finish();
  if (verdict.witness === undefined) return verdict;
  const { sentence, at, operations: cited, explained, facts } = verdict.witness;
  if ([...cited, ...(explained?.order ?? [])].every((id) => id < known)) return verdict;
  // Calls between components are not in the history, so the witness cannot list them.
  return { ...verdict, witness: { sentence, at, operations: [], facts: { kind: facts?.['kind'] } } };
}

function storeVerdict(
  name: string,
  store: string,
  traffic: Traffic,
  writes: ReadonlyMap<string, ClientAccess>,
  view: RunView,
  isChecked: (read: Access) => boolean,
): Verdict {
  const { served, ambiguous } = traffic;
  const sent = traffic.reads.filter(isChecked);
  if (sent.length + served.length + ambiguous === 0)
    return { ...notEvaluated(name, `no read was sent to ${store}`), irrelevant: true };
  const answered = sent.filter(({ to }) => to < Infinity);
  const verdicts: Verdict[] = [];
  if (served.length > 0)
    verdicts.push(
      registerVerdict(name, [...served, ...writesSeenByClients(store, traffic.writes, writes, served)], view),
    );
  if (answered.length > 0 && verdicts[0]?.status !== 'violated')
    verdicts.push(registerVerdict(name, [...answered, ...traffic.writes], view));
  if (ambiguous > 0)
    verdicts.push(
      notEvaluated(name, `${ambiguous} cached responses may have come from ${store} or from another store`),
    );
  const [worst] = ['violated', 'undecided', 'held'].flatMap((status) =>
    verdicts.filter((one) => one.status === status),
  );
  return worst ?? notEvaluated(name, `${store} responded to none of ${sent.length} reads`);
}

/** Checks that no read is stale: the reads and writes of each store are linearizable, for its callers and for clients. */
export function freshReads(options: FreshReadsOptions): Check {
  const { name, stores, routes, only, clients } = checkOptions(options, OPTIONS, 'freshReads');
  const isChecked = (read: Access): boolean => clients?.some(({ id }) => id === clientOfRequest(read.id)) ?? true;
  const description = linearizable(register(), { name });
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
      return {
        finish() {
          const traffic = new Map<string, Traffic>();
          for (const store of watched) {
            const writes = store.writes.filter(
              (call) => store.ignoresCommands !== true || requestOf(call)?.op !== 'do',
            );
            traffic.set(store.name, new Traffic(readsIn(store.reads), writesIn(writes)));
          }
          const writes = new Map<string, ClientAccess>();
          for (const access of clientAccesses(view.operations, calls, routes)) {
            if (access.f === 'write') writes.set(access.id, access);
            else if (access.value !== undefined && access.value !== UNKNOWN_VALUE && isChecked(access)) {
              const sources = sourcesOf(
                access,
                (access.route?.reads ?? []).flatMap((store) => traffic.get(store) ?? []),
              );
              if (sources.length === 1) sources[0]?.served.push(access);
              else for (const source of sources) source.ambiguous++;
            }
          }
          markStored(writes, traffic);
          const verdicts = [...traffic]
            .filter(([store]) => store === (only ?? store))
            .map(([store, own]) => [store, storeVerdict(name, store, own, writes, view, isChecked)] as const);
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
