/** Counts the faults in the schedules of searches. */
import type { Coverage } from '../../sim/index.ts';

/** Counts by their labels. */
export type Contents = readonly (readonly [label: string, count: number])[];

const labelOf = (mix: string): string =>
  `schedules with ${mix === 'none' ? 'no fault' : mix.includes('+') ? 'several families' : `only ${mix}`}`;

export const contentsOf = ({ schedules, mixes, faults, faultTimes }: Coverage): Contents => [
  ['schedules', schedules],
  ['storms', faultTimes?.storms ?? 0],
  ...Object.entries(mixes).map(([mix, { runs }]) => [labelOf(mix), runs] as const),
  ...Object.values(faults).flatMap(({ planned, ineffective }): Contents => [
    ['faults', planned],
    ['faults without an effect', ineffective],
  ]),
];

/** Returns a row for each label, with its total in each build. */
export function contentRows(builds: readonly Contents[]): string[][] {
  const labels = [...new Set(builds.flat().map(([label]) => label))].sort();
  const total = (contents: Contents, wanted: string): number =>
    contents.reduce((sum, [label, count]) => sum + (label === wanted ? count : 0), 0);
  return labels.map((label) => [label, ...builds.map((contents) => String(total(contents, label)))]);
}
