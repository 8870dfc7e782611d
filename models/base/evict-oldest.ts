/** Limits the size of a Map or a Set. */

/** A new iterator would have to skip the holes that all earlier evictions left, so each collection keeps one. */
const cursors = new WeakMap<object, Iterator<string>>();

/** Deletes the oldest keys until at most `limit` remain. */
export function evictOldest(collection: Set<string> | Map<string, unknown>, limit: number): void {
  while (collection.size > limit) {
    let cursor = cursors.get(collection);
    if (cursor === undefined) cursors.set(collection, (cursor = collection.keys()));
    collection.delete(cursor.next().value as string);
  }
}
