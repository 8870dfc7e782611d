/** Formats a journey for the terminal and as table cells. */
import { csvLine } from '../base/csv.ts';
import { grouped, length } from '../../explain/base/quantity.ts';
import { evaluateSteps, type Fault, type JourneyStep, type EvaluatedStep } from './journey-steps.ts';
import type { Cells } from './rows.ts';
import { paragraph, textTable, wrappedTable } from './text-table.ts';

const YEAR_US = 365 * 86_400_000_000;

const percent = (share: number): string => `${(share * 100).toFixed(4)} %`;

const rateText = (rate: number | undefined): string =>
  rate === undefined ? '–' : `${grouped(Number(Math.round(rate).toPrecision(2)))}/s`;

/** Formats the p99 latency, which is undefined if no request succeeded. */
export const p99Text = ({ p99 }: JourneyStep): string => (Number.isNaN(p99) ? '–' : length(p99));

export const journeyCells = (all: readonly EvaluatedStep[]): Cells => ({
  head: ['step', 'availability', 'downtime per year', 'p99', 'cost', 'saturates at', 'for this load'],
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

/** Returns short phrases that describe what a step changes. */
export function changesOf({ gained, open, added, undone, spared, isWorse }: EvaluatedStep): readonly string[] {
  const old = open.filter((fault) => !added.includes(fault) && !undone.includes(fault));
  const costs = [...new Set(spared.map(({ cost }) => cost))];
  return [
    ...(isWorse ? ['lower availability than before'] : []),
    ...describe('now survives', gained),
    ...costs.map((cost) => {
      const faults = spared.filter((one) => one.cost === cost).map(({ fault }) => fault);
      return `no more ${cost.replaceAll('-', ' ')} after: ${faults.join(', ')}`;
    }),
    ...describe('new weak point', added),
    ...describe('no longer survives', undone),
    ...describe('does not yet survive', old),
  ];
}

const describe = (what: string, faults: readonly Fault[]): readonly string[] =>
  faults.length === 0 ? [] : [`${what}: ${namesOf(faults)}`];

/** Returns the conclusion of the journey in a sentence or two. */
export function journeySentence(all: readonly EvaluatedStep[]): string {
  const [first] = all;
  if (first === undefined) return 'no steps';
  const worse = all.filter(({ isWorse }) => isWorse).map(({ step }) => step.name);
  const sustained = all.find(({ step }) => step.answered >= 0.99);
  const load = `${grouped(Math.round(first.step.load))} requests per second`;
  const enough = sustained === undefined ? `no step sustains ${load}` : `${sustained.step.name} is enough for ${load}`;
  return [
    enough,
    ...(worse.length === 0 ? [] : [`${worse.join(', ')} ${worse.length === 1 ? 'reduces' : 'reduce'} availability`]),
  ].join('; ');
}

/** Formats a journey for the terminal: the conclusion, a table of the steps, and the faults that each survives. */
export function journeyText(steps: readonly JourneyStep[]): string {
  const all = evaluateSteps(steps);
  const { head, rows } = journeyCells(all);
  const changes = all.map((one) => [one.step.name, changesOf(one).join('; ')]);
  return [paragraph(journeySentence(all)), textTable(head, rows, 1), wrappedTable(['step', 'faults'], changes, 2)].join(
    '\n\n',
  );
}

/** The CSV names of faults. They are part of the released format, so they differ from the names in reports. */
const CSV_NAMES = new Map([
  ['data centre outage', 'a data centre'],
  ['traffic spike', 'a crowd'],
  ['undetected outage', 'an unseen outage'],
]);

const csvNamesOf = (faults: readonly Fault[]): string =>
  faults.map(({ name }) => CSV_NAMES.get(name) ?? name).join(', ');

/** Exports a journey as CSV with one line for each step. Durations are in µs. */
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
    ...evaluateSteps(steps).map(({ step, faults, fullAt, isNeededByLoad, open }) =>
      csvLine([
        step.name,
        step.availability,
        Number.isNaN(step.p99) ? '' : step.p99,
        step.cost,
        fullAt ?? '',
        step.load,
        String(isNeededByLoad),
        csvNamesOf(faults.filter((fault) => !open.includes(fault))),
        csvNamesOf(open),
      ]),
    ),
  ].join('');
