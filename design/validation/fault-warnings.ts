/** Warns about faults that are injected, and so count as effective in a run, but whose target cannot notice them, and about dropped faults. */
import type { Micros } from '../../sim/index.ts';
import type { Design, FaultDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { ACTION_AT, actionsOn, NEW_SCALE, SCALE } from '../framework/actions.ts';
import type { Component } from '../framework/component-type.ts';
import { regionsOf } from '../framework/placement.ts';
import { isProxy } from '../framework/replication.ts';
import { ZONES } from '../framework/standard-fields.ts';
import type { Inconsistency, Validation } from '../framework/validation.ts';
import { STEP_TARGETS } from '../language/fault-step.ts';
import { faultTypeOf } from '../language/fault-types.ts';
import { ownerOfTarget } from '../language/targeted-actions.ts';
import { expandComponents, nodesAt } from '../language/topology.ts';
import { isDisabled } from '../core/special-values.ts';

const SILENT_DISK_FAULTS = ['lost-writes', 'bit-rot'];
const RESTARTING_FAULTS = [
  'crash',
  'restart',
  'crash-loop',
  'correlated',
  'breakdowns',
  'bad-version',
  'zone-outage',
  'region-outage',
];

function targetsOf({ on }: FaultDesign, { components }: Validation): readonly Component[] {
  return on.flat().flatMap((name) => components.get(ownerOfTarget(name)) ?? []);
}

/** Returns whether `other` may restart a target of `fault` after that has started. */
function mayRestart(other: FaultDesign, fault: FaultDesign, design: Validation): boolean {
  const { at = Infinity, for: lasts = other.kind === 'restart' ? 0 : Infinity } = other.values as Partial<
    Record<'at' | 'for', Micros>
  >;
  if (!RESTARTING_FAULTS.includes(other.kind) || at + lasts < Number(fault.values['at'] ?? 0)) return false;
  const places = targetsOf(fault, design).flatMap((one) => [...regionsOf(one), ...(valueOf(one, ZONES) ?? [])]);
  const overlaps = (a: string, b: string): boolean =>
    a === b || a.startsWith(`${b}.`) || a.startsWith(`${b}-`) || STEP_TARGETS.includes(a);
  return other.on
    .flat()
    .some((a) => places.includes(a) || fault.on.flat().some((b) => overlaps(a, b) || overlaps(b, a)));
}

function diskWarning(fault: FaultDesign, all: readonly FaultDesign[], design: Validation): string | undefined {
  if (!SILENT_DISK_FAULTS.includes(fault.kind) || all.some((other) => mayRestart(other, fault, design)))
    return undefined;
  return `can go unnoticed, because a node serves from memory until it restarts; add a later \`restart: ${String(fault.on[0])}\``;
}

function clockWarning(fault: FaultDesign, design: Validation): string | undefined {
  const { kind, values } = fault;
  if (!kind.startsWith('clock')) return undefined;
  const isWall = kind === 'clock-offset' || kind === 'clock-step' || values['clock'] === 'wall';
  const targets = targetsOf(fault, design);
  const ignores = ({ type }: Component): boolean =>
    type.ignoresClocks?.includes(isWall ? 'wall' : 'monotonic') === true;
  if (targets.length === 0 || !targets.every(ignores)) return undefined;
  const reason = isWall ? 'has no short deadline that depends on the time of day' : 'has no timers';
  return `can go unnoticed, because "${targets[0]?.name}" ${reason}; choose another fault or target`;
}

/** Clients learn the members of a ring from its responses, but a load balancer has a fixed list. */
function removedMemberWarning(fault: FaultDesign, design: Validation): string | undefined {
  for (const name of fault.on.flat()) {
    const ring = design.components.get(ownerOfTarget(name));
    if (ring?.type.isLeaderless !== true) continue;
    const scale = actionsOn(ring, SCALE).findLast((one) => valueOf(one, ACTION_AT) <= Number(fault.values['at']));
    if (scale === undefined || !(Number(name.split('.')[1]) > valueOf(scale, NEW_SCALE))) continue;
    const proxy = [...design.components.values()].find(
      (one) => isProxy(one) && one.calls.some(({ to }) => to === ring.name),
    );
    if (proxy !== undefined)
      return `affects requests although ${name} has left the ring, because "${proxy.name}" still lists it; call "${ring.name}" without a load balancer`;
  }
  return undefined;
}

const duplicateWarning = ({ kind }: FaultDesign): string | undefined =>
  kind === 'duplicate'
    ? 'has no effect, because components use TCP, which discards duplicate packets; use `retries` with a short `timeout` to repeat requests'
    : undefined;

/** A disabled fault has no values. */
export function faultWarnings(faults: readonly FaultDesign[], design: Validation): readonly Inconsistency[] {
  const enabled = faults.filter(({ values }) => Object.keys(values).length > 0);
  return enabled.flatMap((fault) => {
    const message =
      diskWarning(fault, enabled, design) ??
      clockWarning(fault, design) ??
      removedMemberWarning(fault, design) ??
      duplicateWarning(fault);
    const path = `faults.${faults.indexOf(fault)}.${faultTypeOf(fault).key}`;
    return message === undefined ? [] : [{ path, message, isWarning: true }];
  });
}

/** A fault may name an instance that only another variant of the design has. It is then not injected on that instance. */
export function droppedFaults(design: Design): readonly Inconsistency[] {
  const named = design.faults.filter(
    (fault) => !isDisabled(fault) && fault.on.flat().some((name) => /\.\d+$/.test(name)),
  );
  if (named.length === 0) return [];
  const components = expandComponents(design);
  return named.flatMap((fault) => {
    const { key, target } = faultTypeOf(fault);
    const absent = fault.on.flat().filter((name) => /\.\d+$/.test(name) && nodesAt(name, components).length === 0);
    if (absent.length === 0 || target === 'zone' || target === 'region') return [];
    const message = `is not injected on ${absent.join(' and ')}, which only another variant has`;
    return {
      path: `faults.${design.faults.indexOf(fault)}.${key}`,
      message,
      isWarning: true,
      code: 'fault-without-effect',
    };
  });
}
