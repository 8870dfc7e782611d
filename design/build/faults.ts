/** Converts the faults of a design to the faults of the engine. The name of a component stands for all its instances. */
import {
  ConfigError,
  parseFault,
  type Fault,
  type FaultKind,
  type FaultStep,
  type NemesisLimits,
} from '../../sim/index.ts';
import type { Design, FaultDesign, Values } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { FOREVER, isDisabled } from '../core/special-values.ts';
import { hostOf } from '../framework/hosting.ts';
import { defined, type Topology } from '../framework/site.ts';
import { isAboutClients } from '../language/check-types.ts';
import { STEP_TARGETS } from '../language/fault-step.ts';
import { FAULT_TYPES, faultTypeOf } from '../language/fault-types.ts';
import { EVERY_KIND, MUST_HEAL, SLO_FAILURES, SPARE, TIMING_FIELDS } from '../language/search-limits.ts';
import { expandComponents, machinesAt, nodesAt } from '../language/topology.ts';
import { locatedError } from './located-error.ts';

/** Renames the fields that the engine calls differently. */
function engineFields(
  kind: string,
  { by, 'bytes per second': bytesPerSecond, 'dies after': diesAfter, stays, ...values }: Values,
): Values {
  const others = { ...values, ...defined({ bytesPerSecond, diesAfter }), ...(stays === true ? { stays } : {}) };
  if (by === undefined) return others;
  if (kind.startsWith('clock')) return { ...others, by };
  if (typeof by === 'number') return { ...others, factor: by };
  const { factor, delay } = by as { readonly factor?: number; readonly delay?: number };
  if (factor !== undefined) return { ...others, factor };
  return { ...others, ...(kind === 'link-delay' ? { extra: delay } : { delay }) };
}

type NodesNamed = (name: string) => readonly string[];

/** Replaces the components that a step names by their nodes. */
function engineStep(given: unknown, nodesNamed: NodesNamed): Values | undefined {
  if (given === undefined) return undefined;
  const step = given as FaultStep;
  const nodes = (names: FaultStep['node']): unknown => names && [names].flat().flatMap(nodesNamed);
  return { ...step, node: nodes(step.node), peer: nodes(step.peer) };
}

/** The name of a product stands for its machines. So does that of a neutral type, in a fault that erases a disk. */
function onMachines(fault: FaultDesign, components: Topology['components']): FaultDesign {
  if (!['nodes', 'together'].includes(faultTypeOf(fault).target)) return fault;
  const on = fault.on.flat().map((name) => {
    const one = components.get(name);
    if (one?.type.companions === undefined) return name;
    return one.preset !== undefined || ['destroy', 'wipe'].includes(fault.kind) ? (hostOf(one) ?? name) : name;
  });
  return on.every((name, i) => name === fault.on[i]) ? fault : { ...fault, on: [...new Set(on)] };
}

/**
 * Keeps hosted nodes and their machines on one side of a partition, unless the fault names both. Machines follow only
 * the name of a product.
 */
function withHosted(fault: FaultDesign, components: Topology['components'], nodesNamed: NodesNamed): FaultDesign {
  if (faultTypeOf(fault).target !== 'sides') return fault;
  const sides = fault.on.map((side) => [side].flat().flatMap(nodesNamed));
  for (const one of components.values()) {
    const host = hostOf(one);
    if (host === undefined) continue;
    const machines = nodesNamed(host);
    const own = sides.find((side) => side.includes(one.name));
    if (own === undefined) sides.find((side) => machines.every((node) => side.includes(node)))?.push(one.name);
    else if (one.preset !== undefined && !sides.flat().some((node) => machines.includes(node))) own.push(...machines);
  }
  return { ...fault, on: sides };
}

/** Returns the names at one end of a link. Seen from outside, a product, its machines and their hosted nodes are one end. */
function linkEnd(name: string, other: string, components: Topology['components']): readonly string[] {
  const named = components.get(name);
  const host = (named?.preset === undefined ? undefined : hostOf(named)) ?? name;
  // `*` includes the hosted nodes, and a message that they forward must be affected only once.
  if (other === '*' || other === name) return [host];
  const names = [host, ...[...components.values()].filter((one) => hostOf(one) === host).map((one) => one.name)];
  return names.some((one) => other === one || other.startsWith(`${one}.`)) ? [name] : names;
}

/** A fault may name instances that only another variant has. It is dropped if that leaves it nothing to affect. */
function lacksOneSide(fault: FaultDesign, nodesNamed: NodesNamed): boolean {
  const { target } = faultTypeOf(fault);
  const exists = (name: string): boolean => nodesNamed(name).length > 0;
  const groups = fault.on.map((one) => [one].flat());
  if (target === 'pairs') return !groups.some((pair) => pair.every(exists));
  if (target === 'link' || target === 'sides') return !groups.every((side) => side.some(exists));
  return target === 'together' && !groups.flat().some(exists);
}

/** @throws ConfigError if the engine rejects a fault. The error names the fault's line in the design. */
export function buildFaults(design: Design, { components }: Topology): readonly Fault[] {
  const nodesNamed: NodesNamed = (name) => (STEP_TARGETS.includes(name) ? [name] : nodesAt(name, components));
  return design.faults.flatMap((fault, i) => {
    if (isDisabled(fault)) return [];
    const { kind, values } = fault;
    const defaults = defined(Object.fromEntries(faultTypeOf(fault).fields.map(({ key, fallback }) => [key, fallback])));
    const fields = engineFields(kind, { ...defaults, ...values });
    const steps = { after: engineStep(values['after'], nodesNamed), until: engineStep(values['until'], nodesNamed) };
    const resolved = withHosted(onMachines(fault, components), components, nodesNamed);
    if (lacksOneSide(resolved, nodesNamed)) return [];
    return targetsOf(resolved, components, nodesNamed).map((target, nth) => {
      // Each instance of a component gets a fault of its own.
      const id = nth === 0 || values['id'] === undefined ? values['id'] : `${String(values['id'])}:${nth + 1}`;
      try {
        return parseFault({ kind, ...target, ...fields, ...steps, id }, '');
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        throw locatedError(design, `faults.${i}`, error);
      }
    });
  });
}

/** A client that is paused or slow misses its own SLO, which says nothing about the design. A search therefore leaves the clients of such a design running. */
const clientLimits = ({ checks }: Design): NemesisLimits =>
  checks.some(({ name }) => isAboutClients(name))
    ? { roles: { client: ['partition', 'clog', 'delay', 'loss', 'duplicate', 'reorder', 'bandwidth', 'load'] } }
    : {};

/** The entry of `mustHeal` that covers every kind of fault. */
export const healsAlways = (): boolean => true;

/** Returns the limits that the design's checks imply, and those under its `limits`. */
export function faultLimits(design: Design): NemesisLimits {
  const given = { values: design.limits ?? {} };
  const spared = valueOf(given, SPARE)?.flatMap((name) => machinesAt(name, expandComponents(design)));
  const maxSloFailures = valueOf(given, SLO_FAILURES);
  const healing = valueOf(given, MUST_HEAL);
  const kinds = FAULT_TYPES.filter(({ key }) => healing?.includes(key)).map(({ kind }) => kind as FaultKind);
  return {
    ...clientLimits(design),
    ...(maxSloFailures < FOREVER && { maxSloFailures }),
    ...defined(Object.fromEntries(Object.entries(TIMING_FIELDS).map(([name, one]) => [name, valueOf(given, one)]))),
    ...(spared && { spare: [...new Set(spared)] }),
    ...(healing && { mustHeal: healing.includes(EVERY_KIND.key) ? [healsAlways] : kinds }),
  };
}

/** Returns the target fields of each engine fault that one entry expands to. */
function targetsOf(fault: FaultDesign, components: Topology['components'], nodesNamed: NodesNamed): readonly Values[] {
  const { target } = faultTypeOf(fault);
  const names = fault.on as readonly string[];
  const sides = fault.on as readonly (readonly string[])[];
  const [from = '', to = ''] = names;
  const endOf = (name: string, other: string): string[] => linkEnd(name, other, components).flatMap(nodesNamed);
  switch (target) {
    case 'nodes':
      return names.flatMap(nodesNamed).map((node) => ({ node }));
    case 'together':
    case 'clients':
      return [{ nodes: names.flatMap(nodesNamed) }];
    case 'zone':
    case 'region':
      return names.map((name) => ({ [target]: name }));
    case 'sides':
      return [{ groups: sides.map((side) => side.flatMap(nodesNamed)) }];
    case 'pairs':
      return [{ pairs: sides.flatMap(([a = '', b = '']) => pairsOf(endOf(a, b), endOf(b, a))) }];
    case 'link':
      return [{ from: from === '*' ? from : endOf(from, to), to: to === '*' ? to : endOf(to, from) }];
  }
}

const pairsOf = (from: readonly string[], to: readonly string[]): readonly (readonly [string, string])[] =>
  from.flatMap((a) => to.flatMap((b) => (a === b ? [] : [[a, b] as const])));
