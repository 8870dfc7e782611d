/** A journey on the terminal, and as cells. */
import { csvLine } from '../base/csv.ts';
import { grouped, length } from '../base/quantity.ts';
import { judged, type Fault, type JourneyStep, type Judged } from './journey-steps.ts';
import type { Cells } from './rows.ts';
import { textTable } from './text-table.ts';

const YEAR_US = 365 * 86_400_000_000;

const percent = (share: number): string => `${(share * 100).toFixed(4)} %`;

const rateText = (rate: number | undefined): string =>
  rate === undefined ? '–' : `${grouped(Number(Math.round(rate).toPrecision(2)))}/s`;

/** Where nobody is answered there is none. */
export const p99Text = ({ p99 }: JourneyStep): string => (Number.isNaN(p99) ? '–' : length(p99));

export const journeyCells = (all: readonly Judged[]): Cells => ({
  head: ['step', 'available', 'away a year', 'p99', 'cost', 'full at', 'for this load'],
  rows: all.map(({ step, fullAt, isNeededByLoad }, i) => [
    step.name,
    percent(step.availability),
    length(Math.round((1 - step.availability) * YEAR_US)),
    p99Text(step),
    grouped(step.cost),
    rateText(fullAt),
    i === 0 ? '' : isNeededByLoad ? 'needed' : 'not needed',
  ]),
});

const namesOf = (faults: readonly Fault[]): string => faults.map(({ name }) => name).join(', ');

/** What a step changes, in a few words; the parts of the sentence. */
export function changesOf({ gained, open, added, undone, spared, isWorse }: Judged): readonly string[] {
  const old = open.filter((fault) => !added.includes(fault) && !undone.includes(fault));
  const costs = [...new Set(spared.map(({ cost }) => cost))];
  return [
    ...(isWorse ? ['less available than before'] : []),
    ...told('survives now', gained),
    ...costs.map((cost) => {
      const faults = spared.filter((one) => one.cost === cost).map(({ fault }) => fault);
      return `nobody ${cost.replaceAll('-', ' ')} any more by: ${faults.join(', ')}`;
    }),
    ...told('new, and not survived', added),
    ...told('no longer', undone),
    ...told('not yet', old),
  ];
}

const told = (what: string, faults: readonly Fault[]): readonly string[] =>
  faults.length === 0 ? [] : [`${what}: ${namesOf(faults)}`];

/** The answer in a sentence or two. */
export function journeySentence(all: readonly Judged[]): string {
  const [first] = all;
  if (first === undefined) return 'no steps';
  const worse = all.filter(({ isWorse }) => isWorse).map(({ step }) => step.name);
  const bearing = all.find(({ step }) => step.answered >= 0.99);
  const load = `${grouped(Math.round(first.step.load))} requests a second`;
  const enough =
    bearing === undefined
      ? `no step bears ${load}`
      : `${bearing.step.name} is enough for ${load}: what comes after it is for faults and for growth`;
  return [
    enough,
    ...(worse.length === 0 ? [] : [`${worse.join(', ')} ${worse.length === 1 ? 'makes' : 'make'} it less available`]),
  ].join('; ');
}

export function journeyText(steps: readonly JourneyStep[]): string {
  const all = judged(steps);
  const { head, rows } = journeyCells(all);
  const changes = all.map((one) => [one.step.name, changesOf(one).join('; ')]);
  return `${textTable(head, rows, 1)}\n\n${textTable(['step', 'faults'], changes, 2)}\n\n${journeySentence(all)}`;
}

/** Durations in µs. */
export const journeyCsv = (steps: readonly JourneyStep[]): string =>
  [
    csvLine([
      'step',
      'availability',
      'p99_us',
      'cost',
      'full_at',
      'load',
      'needed_by_load',
      'survived',
      'not_survived',
    ]),
    ...judged(steps).map(({ step, faults, fullAt, isNeededByLoad, open }) =>
      csvLine([
        step.name,
        step.availability,
        Number.isNaN(step.p99) ? '' : step.p99,
        step.cost,
        fullAt ?? '',
        step.load,
        String(isNeededByLoad),
        namesOf(faults.filter((fault) => !open.includes(fault))),
        namesOf(open),
      ]),
    ),
  ].join('');
