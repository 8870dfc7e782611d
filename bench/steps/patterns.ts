/** Finds the events that several cases have in common. */
import type { Operation } from '../../sim/index.ts';
import type { Event } from './events.ts';
import { bothEnds, numberAfter, numberBefore, type Recording } from './recording.ts';

/** Returns the stale read of a witness and the write that it missed. */
export const staleRead = ({ operations }: Recording): { read: Operation; write: Operation } => ({
  read: operations.findLast(({ f }) => f === 'read')!,
  write: operations.findLast(({ f }) => f === 'write')!,
});

export const acknowledgement = (run: Recording, operation: Operation): (Event | undefined)[] =>
  bothEnds(run.eventOf(operation, 'complete'));

/** Follows the responses back from the client, to the node that responded without calling another. */
export function sourceOfResponse(run: Recording, operation: Operation): Event {
  let event = run.responseTo(operation);
  while (event.sender !== undefined && event.label.endsWith(' reply')) event = event.sender;
  return event;
}

export const raises = (event: Event, path: string, least: number): boolean =>
  !(numberBefore(event, path) >= least) && numberAfter(event, path) >= least;

export const disputedIndex = (run: Recording): number => Number(run.quote(/at index (\d+)/));

/** Returns the first commit of the log entry that was later replaced. */
export function firstCommit(run: Recording): Event {
  const index = disputedIndex(run);
  return run.first({ where: (event) => raises(event, 'commit', index) });
}

/** Returns the handling of the first of several equal requests, and that of all the others. */
export const firstAndRepeats = ([first, ...others]: readonly Event[]): { first: Event[]; repeats: Event[] } => ({
  first: first?.flow ?? [],
  repeats: others.flatMap(({ flow }) => flow),
});
