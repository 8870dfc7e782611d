/**
 * Determines which failures a monitor detects: those of the nodes that it probes, and of every node whose failure alone makes its probes fail.
 * A probe is a read of one key, so it does not reach optional calls, calls for writes, other shards, or anything behind a queue.
 */
import type { Micros } from '../sim/index.ts';
import { callFilter } from '../models/server/call-filter.ts';
import type { CallDesign } from './core/design.ts';
import { isSet, valueOf } from './core/field.ts';
import { FALLBACK, SHARE } from './framework/call-fields.ts';
import { CALL_CACHE, isOptionalCall, requestFilterOf, RETRIES } from './framework/calls.ts';
import type { Component } from './framework/component-type.ts';
import { isControlled } from './framework/controller.ts';
import { groupSize, isReplicaGroup } from './framework/replication.ts';
import { isStandby } from './framework/resolved-calls.ts';

type Components = ReadonlyMap<string, Component>;

/** Maps each detected component to the time for which caches can hide the failure of one of its nodes. */
type Detected = ReadonlyMap<string, Micros>;

const PROBE = { op: 'read', key: 'probe' } as const;

/** Returns, for each component whose failures a monitor detects, the time within which they are repaired. */
export function monitoredRepairs(components: Components): ReadonlyMap<string, Micros> {
  const dependencies = new Dependencies(components);
  return earliest(
    [...components.values()].flatMap((monitor) => {
      const least = monitor.type.repairTime?.(monitor);
      if (least === undefined) return [];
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

/** Returns the failures that are in every set. */
const common = ([first = new Map(), ...others]: readonly Detected[]): Detected =>
  new Map(
    [...first].flatMap(([name, at]) =>
      others.every((set) => set.has(name)) ? [[name, Math.max(at, ...others.map((set) => set.get(name) ?? 0))]] : [],
    ),
  );

class Dependencies {
  private readonly components: Components;
  private readonly known = new Map<string, Detected>();

  constructor(components: Components) {
    this.components = components;
  }

  /** Returns the components whose failure makes a probe of this one fail. */
  behind(name: string): Detected {
    const known = this.known.get(name);
    if (known !== undefined) return known;
    // The empty entry ends the recursion if calls form a cycle.
    this.known.set(name, new Map());
    const component = this.components.get(name) as Component;
    const sets =
      component.type.probes === undefined ? [] : component.calls.map((call) => this.through(component, call));
    // A load balancer needs only one of its backends.
    const needed = component.type.picksOneCallee === true ? [common(sets)] : sets;
    const passedOn = component.type.probes?.passesOnErrors?.(component) === true ? component.calls : [];
    const found = earliest([...needed, ...passedOn.map(({ to }) => this.behind(to))]);
    this.known.set(name, found);
    return found;
  }

  private through(caller: Component, call: CallDesign): Detected {
    const callee = this.components.get(call.to) as Component;
    if (!(caller.type.probes?.needs?.(callee) ?? isMadeForProbe(call))) return new Map();
    const own: Detected = new Map(isMasked(caller, call, callee) ? [] : [[call.to, 0]]);
    const cache = this.components.get(valueOf(call, CALL_CACHE) ?? '') ?? caller;
    return delayed(earliest([own, this.behind(call.to)]), cache.type.cacheTtl?.(cache) ?? 0);
  }
}

function isMadeForProbe(call: CallDesign): boolean {
  const { only } = requestFilterOf(call);
  const isEssential = !isOptionalCall(call) && !isSet(call, FALLBACK) && !isStandby(call) && valueOf(call, SHARE) > 0.5;
  return isEssential && (only === undefined || callFilter(only, 'only')(PROBE));
}

/** Returns whether another node of the callee serves the probe while one is down. */
function isMasked(caller: Component, call: CallDesign, callee: Component): boolean {
  if (groupSize(callee) === 1) return false;
  return (
    isReplicaGroup(callee) || isControlled(callee) || (caller.type.probes?.failsOver ?? valueOf(call, RETRIES) > 0)
  );
}
