/**
 * An ordered set of keys with constant-time append, removal and pop from the front.
 *
 * It is a doubly linked list stored as plain data, so it can be part of an actor's state. A Map also keeps insertion
 * order, but finding its first key has to skip the holes left by deletions, which is not constant time.
 */

interface Place {
  before: string | undefined;
  after: string | undefined;
}

export interface KeyOrder {
  places: Map<string, Place>;
  front: string | undefined;
  back: string | undefined;
}

export const noKeys = (): KeyOrder => ({ places: new Map(), front: undefined, back: undefined });

/** Appends a key that is not yet in the list. */
export function append(order: KeyOrder, key: string): void {
  order.places.set(key, { before: order.back, after: undefined });
  if (order.back === undefined) order.front = key;
  else (order.places.get(order.back) as Place).after = key;
  order.back = key;
}

/** Removes a key. */
export function take(order: KeyOrder, key: string): void {
  const place = order.places.get(key);
  if (place === undefined) return;
  const { before, after } = place;
  if (before === undefined) order.front = after;
  else (order.places.get(before) as Place).after = after;
  if (after === undefined) order.back = before;
  else (order.places.get(after) as Place).before = before;
  order.places.delete(key);
}

/** Moves a key to the back of the list. */
export function moveToBack(order: KeyOrder, key: string): void {
  const place = order.places.get(key);
  if (place === undefined || order.back === key) return;
  const { before, after } = place;
  if (before === undefined) order.front = after;
  else (order.places.get(before) as Place).after = after;
  (order.places.get(after as string) as Place).before = before;
  (order.places.get(order.back as string) as Place).after = key;
  place.before = order.back;
  place.after = undefined;
  order.back = key;
}

/** Removes and returns the front key. */
export function takeFront(order: KeyOrder): string | undefined {
  const key = order.front;
  if (key !== undefined) take(order, key);
  return key;
}

/** Returns the next key towards the back, or undefined for the last key. */
export const after = (order: KeyOrder, key: string): string | undefined => order.places.get(key)?.after;
