/**
 * Keys ordered by access count, lowest first, with ties in order of arrival at that count. It is a linked list of
 * frequencies, each with a list of keys (K. Shah, A. Mitra, D. Matani, "An O(1) algorithm for implementing the LFU
 * cache eviction scheme", 2010). Incrementing a count and removing the front take constant time.
 */
import { append, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';

interface Rank {
  keys: KeyOrder;
  /** The next lower and higher frequencies that have keys, or 0 if there is none. */
  below: number;
  above: number;
}

export interface FrequencyList {
  frequencies: Map<string, number>;
  ranks: Map<number, Rank>;
  /** The lowest frequency that has keys, or 0 if the list is empty. */
  lowest: number;
}

export const noFrequencies = (): FrequencyList => ({ frequencies: new Map(), ranks: new Map(), lowest: 0 });

/** Inserts a new key with the given count. Takes one step for each lower frequency in the list. */
export function enter(list: FrequencyList, key: string, frequency: number): void {
  let below = 0;
  let above = list.lowest;
  while (above !== 0 && above < frequency) {
    below = above;
    above = (list.ranks.get(above) as Rank).above;
  }
  place(list, key, frequency, below, above);
}

/** Increments the count of a key in the list. */
export function raise(list: FrequencyList, key: string): void {
  const frequency = list.frequencies.get(key) as number;
  const rank = list.ranks.get(frequency) as Rank;
  const { above, below } = rank;
  const left = leave(list, key, frequency, rank);
  place(list, key, frequency + 1, left ? below : frequency, above);
}

/** Removes a key and returns its count, or 0 if it is absent. */
export function remove(list: FrequencyList, key: string): number {
  const frequency = list.frequencies.get(key);
  if (frequency === undefined) return 0;
  leave(list, key, frequency, list.ranks.get(frequency) as Rank);
  list.frequencies.delete(key);
  return frequency;
}

/** Removes and returns the least frequently used key. */
export function takeLowest(list: FrequencyList): string | undefined {
  const rank = list.ranks.get(list.lowest);
  const key = rank === undefined ? undefined : takeFront(rank.keys);
  if (key !== undefined) remove(list, key);
  return key;
}

function place(list: FrequencyList, key: string, frequency: number, below: number, above: number): void {
  let rank = list.ranks.get(frequency);
  if (rank === undefined) {
    rank = { keys: noKeys(), below, above };
    list.ranks.set(frequency, rank);
    join(list, below, frequency);
    join(list, frequency, above);
  }
  append(rank.keys, key);
  list.frequencies.set(key, frequency);
}

/** Removes a key from its frequency. Returns true if that frequency became empty and was unlinked. */
function leave(list: FrequencyList, key: string, frequency: number, rank: Rank): boolean {
  take(rank.keys, key);
  if (rank.keys.places.size > 0) return false;
  list.ranks.delete(frequency);
  join(list, rank.below, rank.above);
  return true;
}

function join(list: FrequencyList, below: number, above: number): void {
  if (below === 0) list.lowest = above;
  else (list.ranks.get(below) as Rank).above = above;
  if (above !== 0) (list.ranks.get(above) as Rank).below = below;
}
