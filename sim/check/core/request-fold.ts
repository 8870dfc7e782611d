/** Lets a check reduce the user requests of a run to a small value, so that it works with and without a stored history. */
import { userRequests } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunView } from './check.ts';

/** Receives each request once, with its final outcome, in the order of the history. It must not depend on the current time. */
export interface RequestSink {
  add(request: Operation): void;
}

export interface Folded<S> {
  readonly sink: S;
  /** The requests, or undefined if the run has not kept them. */
  readonly requests: readonly Operation[] | undefined;
}

/** Call it when a check begins. The returned function gives a sink that has seen every user request; call it when the run has ended. */
export function foldRequests<S extends RequestSink>(
  view: RunView,
  create: (isStreamed: boolean) => S,
): () => Folded<S> {
  let streamed: S | undefined;
  let hasJobs = false;
  let hasRequests = false;
  const wasStreamed = view.follow?.((operation) => {
    if (operation.background === true) hasJobs = true;
    else {
      hasRequests = true;
      (streamed ??= create(true)).add(operation);
    }
  });
  return () => {
    const isComplete = wasStreamed?.() === true && (hasRequests || !hasJobs);
    if (isComplete) return { sink: (streamed ??= create(true)), requests: undefined };
    const sink = create(false);
    const requests = userRequests(view.operations);
    for (const request of requests) sink.add(request);
    return { sink, requests };
  };
}
