/** Saves the buckets and queues that a set-up step has left, and gives each run its own copy. */
import { deserialize, serialize } from 'node:v8';
import { Bucket, Store } from './s3/store.ts';
import { Broker } from './sqs/broker.ts';
import { Queue, Recent } from './sqs/queue.ts';
import { Timetable } from './sqs/timetable.ts';

type State = readonly [Store | undefined, Broker | undefined];

/** Serialisation keeps the references between objects, but not their classes. */
const CLASSES = [Buffer, Store, Bucket, Broker, Queue, Recent, Timetable];

export function saveState(state: State): Uint8Array {
  const [store, broker] = state;
  // Like the initial data in the options, this data does not show that the run has done anything.
  if (store !== undefined) store.isWritten = false;
  if (broker !== undefined) broker.isUsed = false;
  for (const queue of broker?.queues.values() ?? []) queue.waiters.clear();
  const objects = new Set<object>([state]);
  const classes = new Map<object, number>();
  // The loop also visits the objects that it adds.
  for (const one of objects) {
    const index = ArrayBuffer.isView(one) ? 0 : CLASSES.findIndex((type) => one instanceof type);
    if (index >= 0) classes.set(one, index);
    if (index === 0) continue;
    for (const value of one instanceof Map || one instanceof Set ? one.values() : Object.values(one))
      if (typeof value === 'object' && value !== null) objects.add(value as object);
  }
  return serialize([state, classes]);
}

export function restoreState(saved: Uint8Array): State {
  const [state, classes] = deserialize(saved) as [State, Map<object, number>];
  for (const [one, index] of classes) Object.setPrototypeOf(one, CLASSES[index]?.prototype as object);
  return state;
}
