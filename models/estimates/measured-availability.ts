/**
 * Measures availability by simulation. Each instance is a node that fails and is repaired, either alone or together
 * with a common cause. The nodes handle no requests, so simulating a century takes about a second.
 */
import {
  breakdowns,
  ConfigError,
  defineModel,
  defineScenario,
  holds,
  run,
  s,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import type { Part, PartsAndCauses } from './parts.ts';
import { countText, timeText, YEAR } from './quantities.ts';
import { Uptime } from './uptime.ts';

export interface MeasuredAvailability {
  /** For each component, the fraction of time during which enough instances were up. */
  readonly parts: readonly number[];
  readonly causes: readonly number[];
  readonly whole: number;
  /** The downtime of the whole system in each year, in seconds, in ascending order. */
  readonly years: readonly number[];
}

/** An actor that does nothing. */
const idle = defineModel<Record<never, never>, Record<never, never>>({ role: 'part', init: () => ({}) });

interface Placed {
  readonly parts: readonly (readonly NodeRef[])[];
  readonly causes: readonly NodeRef[];
}

/** Simulates the system for `years`, an integer of at most 100, which is the maximum length of a run. */
export function measuredAvailability(
  system: PartsAndCauses,
  { years, seed }: { readonly years: number; readonly seed: string },
): MeasuredAvailability {
  checkFailureCount(system, years);
  const uptime = new Uptime(system.parts, system.causes.length, s(YEAR), years);
  const duration = years * s(YEAR);
  const scenario = defineScenario({
    name: 'measured-availability',
    question: 'How available is a system with these components?',
    duration,
    recovery: false,
    limits: { maxTime: duration },
    build: ({ world }): Placed => ({
      parts: system.parts.map(({ count }, i) =>
        Array.from({ length: count }, (_, copy) => world.node(`part-${i}-${copy}`, { actor: idle })),
      ),
      causes: system.causes.map((_, i) => world.node(`cause-${i}`, { actor: idle })),
    }),
    faults: (placed) => faultsOf(system, placed),
    checks: (placed) => [watched(uptime, placed)],
    expect: holds(),
  });
  run(scenario, { seed });
  return uptime.result();
}

/** Each failure and each repair is an event of the simulation. */
const MAX_FAILURES = 10_000_000;

function checkFailureCount({ parts, causes }: PartsAndCauses, years: number): void {
  const failuresOf = ({ mtbf, mttr }: Pick<Part, 'mtbf' | 'mttr'>, instances: number): number =>
    mttr === 0 ? 0 : (instances * years * YEAR) / (mtbf + mttr);
  const failures = [
    ...parts.map((part) => failuresOf(part, part.count)),
    ...causes.map((cause) => failuresOf(cause, 1 + cause.takes.flat().filter(Boolean).length)),
  ].reduce((sum, count) => sum + count, 0);
  if (failures <= MAX_FAILURES) return;
  const expected = `a period with at most 10 million failures, but this one has ${countText(failures)}: shorten it, or raise mtbf`;
  throw new ConfigError('estimate.measure', timeText(years * YEAR), expected);
}

function faultsOf({ parts, causes }: PartsAndCauses, placed: Placed): readonly Fault[] {
  const failing = ({ mtbf, mttr }: Pick<Part, 'mtbf' | 'mttr'>, nodes: readonly NodeRef[], together: boolean) =>
    mtbf === Infinity || mttr === 0
      ? []
      : [breakdowns({ at: 0, nodes, mtbf: periodOf(mtbf), mttr: periodOf(mttr), together })];
  return [
    ...parts.flatMap((part, i) => failing(part, placed.parts[i] ?? [], false)),
    ...causes.flatMap((cause, i) => {
      const taken = placed.parts.flatMap((copies, part) => copies.filter((_, copy) => cause.takes[part]?.[copy]));
      // The node of the cause comes first, and goes down together with the instances that depend on it.
      return failing(cause, [placed.causes[i] as NodeRef, ...taken], true);
    }),
  ];
}

/** Converts seconds to a fault period, which must be at least one millisecond. */
const periodOf = (seconds: number): Micros => Math.max(1_000, s(seconds));

function watched(uptime: Uptime, { parts, causes }: Placed): Check {
  const places = new Map<string, readonly [part: number, copy: number]>([
    ...parts.flatMap((copies, part) => copies.map(({ id }, copy) => [id, [part, copy]] as const)),
    ...causes.map(({ id }, cause) => [id, [-1, cause]] as const),
  ]);
  return {
    name: 'available',
    kind: 'always',
    promise: 'enough instances of each component are up',
    watches: () => [...places.keys()],
    begin: (view) => ({
      handled({ id, status }) {
        const [part, copy] = places.get(id) as readonly [number, number];
        uptime.turned(view.now, part, copy, status === 'up');
      },
      finish() {
        uptime.end(view.end);
        return { check: 'available', kind: 'always', status: 'held', message: 'downtime is measured, not checked' };
      },
    }),
  };
}
