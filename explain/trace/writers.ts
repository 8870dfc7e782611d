/**
 * Finds the events that wrote the state on which another event depends. A trace has no reads, so a handler is taken to
 * read the entries whose keys are in its message.
 */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { appendTo, valueAt } from '../../sim/base/collections.ts';
import { canonicalJson } from '../../sim/base/json.ts';
import type { StateChange, StatePath } from '../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';

/** How far back the writers of an entry are sought, and how many are returned. */
const MOST_SEARCHED = 12;
const MOST_WRITERS = 4;
const STRING_FIELD = /"\w+":"([^"\\]+)"/g;

export const overlaps = (a: StatePath, b: StatePath): boolean =>
  a.every((key, i) => i >= b.length || String(key) === String(b[i]));

/** The items that stay in a container from which items are normally removed again, or a flag that is never reset. */
export interface Leftovers {
  readonly node: string;
  readonly path: StatePath;
  /** The events that added them, in order. */
  readonly events: readonly number[];
  /** Set if it is not a container, but a flag that still has this value. */
  readonly flag?: boolean;
}

export class Writers {
  private readonly events: Events;
  /** By node: the events that changed its state. */
  private readonly byNode = new Map<string, number[]>();
  /** By node and by a string in a path. Built on first use. */
  private readonly byKey = new Map<string, Map<string, number[]>>();

  /** `last` is the last row to consider. */
  constructor(events: Events, last: number) {
    this.events = events;
    for (const event of events.all)
      if (event <= last && events.changesOf(event).length > 0) appendTo(this.byNode, events.node(event), event);
  }

  /** Returns the last event before `row` that changed this part of a node's state, or 0. */
  last(node: string, path: StatePath, row = Infinity): number {
    return this.lastWhere(node, row, (change) => overlaps(change.path, path));
  }

  /** Returns the last event of a node before `row` that made such a change, or 0. */
  lastWhere(node: string, row: number, test: (change: StateChange) => boolean): number {
    const writers = this.byNode.get(node) ?? [];
    for (let i = countAtMost(writers, row - 1) - 1; i >= 0; i--) {
      const event = writers[i] as number;
      if (this.events.changesOf(event).some(test)) return event;
    }
    return 0;
  }

  /** Returns the strings in the message that an event handles. */
  keysOf(event: number): string[] {
    const { events } = this;
    const handler = events.isResumed(event) || events.kind(event) === 'sync' ? events.handlerOf(event) : event;
    if (events.kind(handler) !== 'deliver' || events.isResponse(handler)) return [];
    const strings = [...(events.payload(handler) ?? '').matchAll(STRING_FIELD)].map(([, key]) => key as string);
    return strings.filter((key) => !events.roles.has(key));
  }

  /** Returns the last writers of the entries that the event's message names, the latest first: one for each kind of change. */
  ofEntries(event: number): number[] {
    const { events } = this;
    const index = this.indexOf(events.node(event));
    return this.keysOf(event).flatMap((key) => {
      const all = index.get(key) ?? [];
      const end = countAtMost(all, event - 1);
      const seen = new Set<string>();
      const isNew = (writer: number): boolean => {
        const fields = events
          .changesOf(writer)
          .filter(({ path }) => path.includes(key))
          .map(({ path }) => path.filter((part) => typeof part === 'string').join());
        return (
          events.origin[writer] !== events.origin[event] && fields.some((field) => !seen.has(field) && seen.add(field))
        );
      };
      return all
        .slice(Math.max(0, end - MOST_SEARCHED), end)
        .reverse()
        .filter(isNew)
        .slice(0, MOST_WRITERS);
    });
  }

  /** Returns the last writer of each top-level field of the event's node, for a message that names no entry. */
  ofFields(event: number): number[] {
    const writers = this.byNode.get(this.events.node(event)) ?? [];
    const end = countAtMost(writers, event - 1);
    const seen = new Set<unknown>();
    const isNew = (writer: number): boolean =>
      this.events.changesOf(writer).filter(({ path }) => !seen.has(path[0]) && seen.add(path[0])).length > 0;
    return writers.slice(0, end).reverse().filter(isNew).slice(0, MOST_WRITERS);
  }

  /** Returns what a node is still holding, such as locks or waiting messages, in containers that were empty at `since` or usually empty. */
  leftovers(node: string, since: number): Leftovers[] {
    const containers = new Map<string, { path: StatePath; removed: number; held: Map<string, number> }>();
    for (const event of this.byNode.get(node) ?? [])
      for (const change of this.events.changesOf(event)) {
        if (change.before !== undefined && change.after !== undefined) continue;
        const path = change.isItem ? change.path : change.path.slice(0, -1);
        const container = valueAt(containers, path.join(), () => ({ path, removed: 0, held: new Map() }));
        if (change.after !== undefined) container.held.set(itemName(change), event);
        else if (container.held.delete(itemName(change))) container.removed++;
      }
    const isNew = (held: ReadonlyMap<string, number>): boolean =>
      [...held.values()].every((event) => this.events.at(event) >= since);
    const stuck = [...containers.values()].filter(
      ({ removed, held }) => held.size > 0 && held.size <= MOST_WRITERS * 2 && (removed > 0 || isNew(held)),
    );
    return stuck.map(({ path, held }) => ({ node, path, events: [...held.values()] }));
  }

  /** Returns the flags that have left their first value for good on these nodes, although they have come back on some. */
  stuckFlags(nodes: readonly string[]): Leftovers[] {
    const flags = new Map<string, Leftovers & { readonly first: unknown }>();
    const resettable = new Set<string>();
    for (const node of nodes)
      for (const event of this.byNode.get(node) ?? [])
        for (const { path, before, after } of this.events.changesOf(event)) {
          if (typeof before !== 'boolean' || typeof after !== 'boolean') continue;
          const first = flags.get(`${node} ${path.join()}`)?.first ?? before;
          if (after === first) resettable.add(path.join());
          flags.set(`${node} ${path.join()}`, { node, path, events: [event], flag: after, first });
        }
    return [...flags.values()].filter(({ path, flag, first }) => flag !== first && resettable.has(path.join()));
  }

  /** Returns the messages about an entry that its node received without any effect, since `from` and before `event`. */
  ignored(event: number, from: number): number[] {
    const { events } = this;
    const keys = this.keysOf(event);
    const between = events.all.slice(countAtMost(events.all, from), countAtMost(events.all, event - 1));
    const isIgnored = (other: number): boolean =>
      events.node(other) === events.node(event) &&
      events.kind(other) === 'deliver' &&
      events.changesOf(other).length === 0;
    return between
      .filter((other) => isIgnored(other) && this.keysOf(other).some((key) => keys.includes(key)))
      .slice(-MOST_WRITERS);
  }

  private indexOf(node: string): ReadonlyMap<string, readonly number[]> {
    return valueAt(this.byKey, node, () => {
      const index = new Map<string, number[]>();
      for (const event of this.byNode.get(node) ?? [])
        for (const { path } of this.events.changesOf(event))
          for (const key of path)
            if (typeof key === 'string' && index.get(key)?.at(-1) !== event) appendTo(index, key, event);
      return index;
    });
  }
}

const itemName = ({ isItem, path, before, after }: StateChange): string =>
  isItem ? canonicalJson(after ?? before) : String(path.at(-1));
