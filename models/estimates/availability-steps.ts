/**
 * Computes the availability steps of an estimate: assuming independent failures, with common-cause failures, and as
 * measured in a simulation of the system.
 */
import { downtimePerYear, probabilityAtLeast, serialAvailability } from './availability.ts';
import type { EstimateStep } from './estimate.ts';
import { measuredAvailability, type MeasuredAvailability } from './measured-availability.ts';
import type { Cause, Part, PartsAndCauses } from './parts.ts';
import { shareText, timeText } from './quantities.ts';

export interface Measurement {
  readonly years: number;
  readonly seed: string;
}

/** Returns the availability of a component whose instances have the availabilities in `shares`. */
function availableOf({ count, needed, failover, mtbf, mttr }: Part, shares: readonly number[]): number {
  const enough = probabilityAtLeast(shares, needed);
  // Each failure of an active instance costs one failover, if there is a spare instance.
  const away = count === needed ? 0 : Math.min(1, (needed * failover) / (mtbf + mttr));
  return enough * (1 - away);
}

/**
 * Returns the availability of each component, treating the effect of a common cause on each instance as independent.
 * `shareOf` gives a cause's availability.
 */
const partsWith = ({ parts, causes }: PartsAndCauses, shareOf: (cause: Cause, index: number) => number): number[] =>
  parts.map((part, i) => {
    const copies = Array.from({ length: part.count }, (_, copy) =>
      causes.reduce(
        (share, cause, index) => (cause.takes[i]?.[copy] === true ? share * shareOf(cause, index) : share),
        part.share,
      ),
    );
    return availableOf(part, copies);
  });

/**
 * Returns the availability of a component for a bit mask of the causes that are down. It depends only on how many
 * instances are left.
 */
function availabilityByCauses(part: Part, index: number, causes: readonly Cause[]): (down: number) => number {
  const masks = Array.from({ length: part.count }, (_, copy) =>
    causes.reduce((mask, { takes }, i) => (takes[index]?.[copy] === true ? mask | (1 << i) : mask), 0),
  );
  const byInstancesLeft: number[] = [];
  return (down) => {
    const left = masks.filter((mask) => (mask & down) === 0).length;
    return (byInstancesLeft[left] ??= availableOf(part, new Array<number>(left).fill(part.share)));
  };
}

/**
 * Returns the availability of the whole system, summed over every combination of failed causes and weighted by its
 * probability.
 */
function availableTogether({ parts, causes }: PartsAndCauses): number {
  const availabilities = parts.map((part, i) => availabilityByCauses(part, i, causes));
  let sum = 0;
  for (let away = 0; away < 1 << causes.length; away++) {
    const isDown = (index: number): boolean => (away & (1 << index)) !== 0;
    const chance = causes.reduce((product, { share }, i) => product * (isDown(i) ? 1 - share : share), 1);
    if (chance > 0) sum += chance * serialAvailability(availabilities.map((availability) => availability(away)));
  }
  return Math.min(1, sum);
}

export function availabilitySteps(system: PartsAndCauses, measurement: Measurement | undefined): EstimateStep[] {
  const { parts, causes } = system;
  if (parts.length === 0) return [];
  const measured = measurement && measuredAvailability(system, measurement);
  const share = (name: string, value: number, formula: string, had: number | undefined): EstimateStep => ({
    name,
    value,
    text: shareText(value),
    formula,
    ...(had === undefined ? {} : { measured: { value: had, text: shareText(had) } }),
  });
  const shares = partsWith(system, (cause) => cause.share);
  const independent = serialAvailability(shares);
  const whole = causes.length === 0 ? independent : availableTogether(system);
  return [
    ...causes.map((cause, i) =>
      share(`${cause.name}: available`, cause.share, `takes down ${takenBy(cause, parts)}`, measured?.causes[i]),
    ),
    ...parts.map((part, i) =>
      share(`${part.name}: available`, shares[i] as number, partFormula(part, i, causes), measured?.parts[i]),
    ),
    share('available', independent, 'all components, assuming independent failures', measured?.whole),
    ...(causes.length === 0
      ? []
      : [share('available, with common causes', whole, `all components, sharing ${namesOf(causes)}`, measured?.whole)]),
    downtime(whole, measured),
  ];
}

const namesOf = (some: readonly { readonly name: string }[]): string => some.map(({ name }) => name).join(', ');

const takenBy = ({ takes }: Cause, parts: readonly Part[]): string =>
  parts
    .flatMap(({ name }, i) => {
      const copies = takes[i] ?? [];
      if (copies.every((taken) => taken)) return [name];
      return copies.flatMap((taken, copy) => (taken ? [`${name}.${copy + 1}`] : []));
    })
    .join(', ');

function partFormula(part: Part, index: number, causes: readonly Cause[]): string {
  const { count, needed, failover, formula } = part;
  const several = count === 1 ? formula : `${needed} of ${count} at ${formula}`;
  const over = count === needed || failover === 0 ? '' : `, ${timeText(failover)} to fail over`;
  const on = causes.filter(({ takes }) => takes[index]?.includes(true) === true);
  return `${several}${over}${on.length === 0 ? '' : `, on ${namesOf(on)}`}`;
}

function downtime(whole: number, measured: MeasuredAvailability | undefined): EstimateStep {
  const value = downtimePerYear(whole);
  const step = {
    name: 'downtime per year',
    value,
    text: timeText(value),
    formula: `(1 − ${shareText(whole)}) × 365 days`,
  };
  if (measured === undefined) return step;
  const { years } = measured;
  const mean = downtimePerYear(measured.whole);
  const [middle, next] = [(years.length - 1) >> 1, years.length >> 1].map((i) => years[i] as number) as [
    number,
    number,
  ];
  const median = (middle + next) / 2;
  const worst = years.at(-1) as number;
  const text = `${timeText(mean)}, median ${timeText(median)}, worst ${timeText(worst)}`;
  return { ...step, measured: { value: mean, text, years } };
}
