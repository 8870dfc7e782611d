/** The marks and measures of `performance`. Each boot has its own, and none reaches the host's timeline. */
import { isObject } from '../../base/objects.ts';
import { ORIGINAL } from './forwarders.ts';
import type { HostFunction, Owner, Replacement, Substitute } from './functions.ts';
import type { SimulatedHost } from './simulated-host.ts';
import { Attachment } from '../../base/attachment.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
}

const timelines = new Attachment<SimulatedHost, Map<string, Entry[]>>();

/** The top level of a module has set these, at the first moment of every run. */
const marksOfLoading = new Set<unknown>();

function entriesOf(host: SimulatedHost): Entry[] {
  const { node } = host;
  const boots = timelines.getOrInsertComputed(host, () => new Map<string, Entry[]>());
  return boots.getOrInsert(`${node?.life} ${node?.id}`, []);
}

/** Moves the entry that the host has just created to the boot's timeline. `clear` names the method that removes it. */
function adopt(host: SimulatedHost, entry: Entry, clear: string, owner: unknown): Entry {
  const method = Reflect.get(Object(owner), clear) as HostFunction;
  (Reflect.get(method, ORIGINAL) ?? method).call(owner, entry.name);
  entriesOf(host).push(entry);
  return entry;
}

const mark: Substitute = (host, [name, options], original, self) => {
  const { startTime = host.monotonic / 1_000, ...others } = (options ?? {}) as { startTime?: number };
  if (host.isLoading) marksOfLoading.add(name);
  return adopt(host, original.call(self, name, { ...others, startTime }) as Entry, 'clearMarks', self);
};

/** A measure without an end lasts until now. The host rejects the name of a mark that no code has set. */
const measure: Substitute = (host, [name, given, endMark], original, self) => {
  const timeOf = (point: unknown): unknown =>
    entriesOf(host).findLast((entry) => entry.entryType === 'mark' && entry.name === point)?.startTime ??
    (marksOfLoading.has(point) ? 0 : point);
  const options = (isObject(given) ? given : { start: given }) as Record<'start' | 'end' | 'duration', unknown>;
  const hasLength = options.start !== undefined && options.duration !== undefined;
  const end = timeOf(options.end ?? endMark) ?? (hasLength ? undefined : host.monotonic / 1_000);
  const entry = original.call(self, name, { ...options, start: timeOf(options.start), end }) as Entry;
  return adopt(host, entry, 'clearMeasures', self);
};

const listing = (matches: (entry: Entry, args: unknown[]) => boolean): Replacement => ({
  call: (host, args) =>
    entriesOf(host)
      .filter((entry) => matches(entry, args))
      .sort((a, b) => a.startTime - b.startTime),
});

const clearing = (type: string): Replacement => ({
  call(host, [name]) {
    const entries = entriesOf(host);
    for (const entry of entries.splice(0))
      if (entry.entryType !== type || (name ?? entry.name) !== entry.name) entries.push(entry);
  },
});

export const TIMELINE: Owner = {
  path: ['performance'],
  replacements: {
    mark: { call: mark },
    measure: { call: measure },
    getEntries: listing(() => true),
    getEntriesByType: listing(({ entryType }, [type]) => entryType === type),
    getEntriesByName: listing(
      (entry, [name, type = entry.entryType]) => entry.name === name && entry.entryType === type,
    ),
    clearMarks: clearing('mark'),
    clearMeasures: clearing('measure'),
  },
};
