/** Records the reads that a copy of a store's data may have answered: a cache, a CDN or a stale fallback. */
import type { NodeRef, RunView } from '../../sim/index.ts';
import { readsIn, type Access } from './read-histories.ts';
import { receivedCalls, requestOf, type ReceivedCall } from '../observation/received-calls.ts';

/** A component whose callers may get a copy of an earlier response. */
export interface CopiedSource {
  readonly nodes: readonly NodeRef[];
  /** Set if the component keeps the copies itself, as a CDN does. Otherwise, its callers look them up. */
  readonly keepsCopies?: true;
  /** The stores whose value it can return. */
  readonly reads: readonly string[];
  /** The endpoints that return the values of other stores than `reads`. */
  readonly endpoints?: readonly { readonly name: string; readonly reads: readonly string[] }[];
}

/** Starts observing. The returned function lists the reads, each with the stores whose value it can have returned. */
export function watchCopies(
  view: RunView,
  { nodes, keepsCopies, reads, endpoints }: CopiedSource,
): () => readonly (readonly [Access, readonly string[]])[] {
  const calls = keepsCopies === true ? receivedCalls(view, nodes) : resultsOfCalls(view, nodes);
  return () =>
    calls.flatMap((call) => {
      const stores = endpoints?.find(({ name }) => name === requestOf(call)?.endpoint)?.reads ?? reads;
      return readsIn([call]).map((read) => [read, stores] as const);
    });
}

function resultsOfCalls(view: RunView, nodes: readonly NodeRef[]): readonly ReceivedCall[] {
  const log: ReceivedCall[] = [];
  for (const { id: node } of nodes)
    view.observeResults?.(node, ({ id: caller, life }) => {
      const sentAt = view.now;
      return (message, payload, response) => {
        const { now } = view;
        log.push({ caller, life, node, message, payload, sentAt, repliedAt: now, acknowledgedAt: now, response });
      };
    });
  return log;
}
