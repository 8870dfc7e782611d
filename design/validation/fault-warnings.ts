/** Warns about faults that are injected, and so count as effective in a run, but whose target cannot notice them. */
import type { Micros } from '../../sim/index.ts';
import type { FaultDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { regionsOf } from '../framework/placement.ts';
import { ZONES } from '../framework/standard-fields.ts';
import type { Inconsistency, Validation } from '../framework/validation.ts';
import { STEP_TARGETS } from '../language/fault-step.ts';
import { faultTypeOf } from '../language/fault-types.ts';
import { ownerOfTarget } from '../language/targeted-actions.ts';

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

const duplicateWarning = ({ kind }: FaultDesign): string | undefined =>
  kind === 'duplicate'
    ? 'has no effect, because components use TCP, which discards duplicate packets; use `retries` with a short `timeout` to repeat requests'
    : undefined;

/** A disabled fault has no values. */
export function faultWarnings(faults: readonly FaultDesign[], design: Validation): readonly Inconsistency[] {
  const enabled = faults.filter(({ values }) => Object.keys(values).length > 0);
  return enabled.flatMap((fault) => {
    const message = diskWarning(fault, enabled, design) ?? clockWarning(fault, design) ?? duplicateWarning(fault);
    const path = `faults.${faults.indexOf(fault)}.${faultTypeOf(fault).key}`;
    return message === undefined ? [] : [{ path, message, isWarning: true }];
  });
}
