/**
 * Which failures a monitor detects. It detects the failure of a node that it probes, and of a node whose failure alone makes its probes fail.
 * A probe is a read of one key, so it does not reach optional calls, calls for writes, other shards, or anything behind a queue.
 */
import { s, type Micros } from '../sim/index.ts';
import { callFilter } from '../models/server/call-filter.ts';
import { nodesOf, type CallDesign, type ComponentDesign } from './language/topology.ts';
import { PARTS } from './form.ts';
import { CDN_TTL, isGroup, onlyOf, valueOf } from './framework/calls.ts';

type Parts = ReadonlyMap<string, ComponentDesign>;

/** By component: how long caches can hide the failure of one of its nodes. */
type Detected = ReadonlyMap<string, Micros>;

const PROBE = { op: 'read', key: 'probe' } as const;

/** Types that wait for their calls before they respond to a read. Custom types are assumed to do so. */
const FORWARDING: readonly string[] = ['balancer', 'limiter', 'cdn', 'server', 'outbox service'];

/** By component: the time within which a monitor has its failed nodes repaired. Components that no such monitor sees are absent. */
export function monitoredRepairs(all: readonly ComponentDesign[]): ReadonlyMap<string, Micros> {
  const dependencies = new Dependencies(new Map(all.map((part) => [part.name, part])));
  return earliest(
    all.flatMap((monitor) => {
      const repairs = valueOf<Micros>(monitor, 'repairs');
      if (repairs === undefined) return [];
      const least = Math.max(repairs, valueOf<Micros>(monitor, 'probes') ?? s(1));
      return monitor.calls.flatMap(({ to }) => [new Map([[to, least]]), delayed(dependencies.behind(to), least)]);
    }),
  );
}

function earliest(sets: readonly Detected[]): Detected {
  const merged = new Map<string, Micros>();
  for (const set of sets) for (const [name, at] of set) merged.set(name, Math.min(at, merged.get(name) ?? at));
  return merged;
}

const delayed = (set: Detected, least: Micros): Detected =>
  new Map([...set].map(([name, at]) => [name, Math.max(at, least)]));

/** The failures that are in every set. */
const common = ([first = new Map(), ...others]: readonly Detected[]): Detected =>
  new Map(
    [...first].flatMap(([name, at]) =>
      others.every((set) => set.has(name)) ? [[name, Math.max(at, ...others.map((set) => set.get(name) ?? 0))]] : [],
    ),
  );

class Dependencies {
  private readonly parts: Parts;
  private readonly known = new Map<string, Detected>();

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** The components whose failure makes a probe of this one fail. */
  behind(name: string): Detected {
    const known = this.known.get(name);
    if (known !== undefined) return known;
    // Ends a cycle of calls.
    this.known.set(name, new Map());
    const part = this.parts.get(name) as ComponentDesign;
    const forwards = FORWARDING.includes(part.is) || !Object.hasOwn(PARTS, part.is);
    const sets = forwards ? part.calls.map((call) => this.through(part, call)) : [];
    // A load balancer needs only one of its backends.
    const found = part.is === 'balancer' ? common(sets) : earliest(sets);
    this.known.set(name, found);
    return found;
  }

  private through(caller: ComponentDesign, call: CallDesign): Detected {
    const callee = this.parts.get(call.to) as ComponentDesign;
    if (!isRequired(caller, call, callee)) return new Map();
    const own: Detected = new Map(isMasked(caller, call, callee) ? [] : [[call.to, 0]]);
    return delayed(earliest([own, this.behind(call.to)]), this.cachedFor(caller, call));
  }

  private cachedFor(caller: ComponentDesign, call: CallDesign): Micros {
    if (caller.is === 'cdn') return valueOf<Micros>(caller, 'expires') ?? CDN_TTL;
    const cache = this.parts.get(valueOf<string>(call, 'cached in') ?? '');
    return cache === undefined ? 0 : (valueOf<Micros>(cache, 'expires') ?? Infinity);
  }
}

function isRequired(caller: ComponentDesign, call: CallDesign, callee: ComponentDesign): boolean {
  if (caller.is === 'outbox service') return callee.is === 'database';
  if (caller.is === 'balancer' || caller.is === 'limiter') return true;
  const { only } = onlyOf(call);
  return call.values['optional'] !== true && (only === undefined || callFilter(only, 'only')(PROBE));
}

/** Whether another node of the callee serves the probe while one is down. */
function isMasked(caller: ComponentDesign, call: CallDesign, callee: ComponentDesign): boolean {
  if (nodesOf(callee).length === 1) return false;
  if (isGroup(callee) || caller.is === 'balancer' || caller.is === 'cdn') return true;
  return caller.is !== 'limiter' && (valueOf<number>(call, 'retries') ?? 0) > 0;
}
