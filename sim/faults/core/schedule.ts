/** Creates, parses, serialises and edits fault schedules. */
import { ConfigError } from '../../base/errors.ts';
import { isTransient } from '../../base/instantaneous-faults.ts';
import type { Micros } from '../../base/time.ts';
import { parseFault, type Fault } from './fault.ts';
import { faultJson } from './fault-json.ts';
import { checkTargets, type KnownTargets } from './targets.ts';

export { faultText, wholeFaultText } from './fault-text.ts';
export { targetsOf } from './targets.ts';

/** A list of faults, sorted by start time, each with a unique id. */
export type FaultSchedule = readonly Fault[];

/**
 * Creates a fault schedule. It validates each fault, sorts them by `at` (keeping the given order for ties), and assigns
 * the next free id of F1, F2, … to those without one. An existing schedule is returned unchanged.
 * @throws ConfigError that names the invalid field, such as `faults[2].node`.
 */
export function schedule(faults: readonly Fault[]): FaultSchedule {
  if (!Array.isArray(faults)) throw new ConfigError('faults', faults, 'a list of faults');
  return arrange(faults.map((fault, i) => parseFault(fault, `faults[${i}]`)));
}

function arrange(faults: readonly Fault[]): FaultSchedule {
  const taken = new Set<string>();
  for (const [i, { id }] of faults.entries()) {
    if (id !== '' && taken.has(id)) throw new ConfigError(`faults[${i}].id`, id, 'an id that no other fault has');
    taken.add(id);
  }
  let number = 0;
  const next = (): string => {
    do number++;
    while (taken.has(`F${number}`));
    return `F${number}`;
  };
  return faults.toSorted((x, y) => x.at - y.at).map((fault) => (fault.id === '' ? { ...fault, id: next() } : fault));
}

/**
 * Parses a fault schedule from untrusted JSON. If `known` is given, every node, zone and region that a fault names must
 * be in it.
 * @throws ConfigError that names the invalid field by its position in the input, such as `faults[2].groups[0][1]`.
 */
export function parseSchedule(json: unknown, known?: KnownTargets): FaultSchedule {
  if (!Array.isArray(json)) throw new ConfigError('faults', json, 'a list of faults');
  const faults = Array.from(json as unknown[], (value, i) => parseFault(value, `faults[${i}]`));
  if (known !== undefined) faults.forEach((fault, i) => checkTargets(fault, `faults[${i}]`, known));
  return arrange(faults);
}

/** Converts a schedule to plain JSON, with exact duration strings. `parseSchedule` restores the same schedule. */
export const scheduleJson = (planned: FaultSchedule): readonly Record<string, unknown>[] => planned.map(faultJson);

/** Returns the schedule without one fault. The others keep their ids, and therefore their random streams. */
export const withoutFault = (planned: FaultSchedule, id: string): FaultSchedule =>
  planned.filter((fault) => fault.id !== id);

/**
 * Returns the time at which the last fault that starts before `end` has healed, or 0 without faults.
 *
 * It returns undefined if a fault lasts beyond `end`. That includes every fault without `for`, a `crash` that does not
 * restart, and `destroy`. `restart`, `bit-rot`, `connection-reset` and `connection-close` heal immediately. A fault
 * marked `stays` need not heal, and counts from its start.
 */
export function healedAt(planned: FaultSchedule, end: Micros): Micros | undefined {
  let healed: Micros = 0;
  for (const fault of planned) {
    if (fault.at >= end) continue;
    if (fault.stays === true) {
      healed = Math.max(healed, fault.at);
      continue;
    }
    const over = overAt(fault);
    if (over === undefined || over > end) return undefined;
    healed = Math.max(healed, over);
  }
  return healed;
}

/**
 * Like `healedAt`, but a fault that never heals counts from its start. Returns undefined if a fault heals only after
 * `end`.
 */
export function recoveryFrom(planned: FaultSchedule, end: Micros): Micros | undefined {
  const permanent = planned.filter((fault) => fault.at < end && overAt(fault) === undefined);
  const healed = healedAt(
    planned.filter((fault) => overAt(fault) !== undefined),
    end,
  );
  return healed === undefined ? undefined : Math.max(healed, permanent.at(-1)?.at ?? 0);
}

/** Returns the time at which a fault heals, or undefined if it is permanent. */
export function overAt(fault: Fault): Micros | undefined {
  if (fault.kind === 'rolling-restart') return fault.at + (fault.nodes.length - 1) * fault.stagger;
  if (isTransient(fault.kind)) return fault.at;
  if (fault.for === undefined) return undefined;
  if (fault.kind === 'crash' && fault.restart === false) return undefined;
  return fault.at + fault.for;
}
