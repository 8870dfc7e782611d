/** Formats a capacity search for the terminal: the result, followed by all probes in order of load. */
import type { Capacity, Probe } from '../../sim/experiment/capacity.ts';
import { formatMetric } from './metric-text.ts';
import { capacityCells, loadText } from './rows.ts';
import { narrowIntervalWarning } from './interval-warning.ts';
import { paragraph, textTable } from './text-table.ts';

/** Formats a capacity search as a table. `load` is the name of the parameter that was varied. */
export function capacityText(load: string, probes: readonly Probe[], answer: Capacity): string {
  const { head, rows } = capacityCells(load, probes);
  const narrow = narrowIntervalWarning(
    probes,
    probes.map((probe) => `${load}=${loadText(probe)}`),
  );
  return [
    capacityConclusion(load, probes, answer),
    textTable(head, rows, 0),
    ...(narrow === undefined ? [] : [paragraph(narrow)]),
    ...violatedChecksWarning(probes.find((probe) => probe.load === answer.highest)),
  ].join('\n\n');
}

/** The objectives can be met at a load at which one of the scenario's own checks, such as queue delay, fails. */
function violatedChecksWarning(probe: Probe | undefined): readonly string[] {
  if (probe === undefined || probe.answers.violated === 0) return [];
  const { held, violated, undecided } = probe.answers;
  const runs = `${violated} of ${held + violated + undecided} runs`;
  return [`warning: at ${loadText(probe)} the objectives are met, but ${runs} violate a check of the scenario`];
}

export function capacityConclusion(
  load: string,
  probes: readonly Probe[],
  { highest, lowestMissed }: Capacity,
): string {
  const shown = (amount: number): string =>
    probes.find((one) => one.load === amount)?.value ?? formatMetric(amount, false);
  if (highest === undefined) return `the objectives are missed even at ${load} = ${shown(lowestMissed ?? NaN)}`;
  if (lowestMissed === undefined) return `capacity: at least ${load} = ${shown(highest)}, the highest load tested`;
  return `capacity: ${load} = ${shown(highest)} (missed at ${shown(lowestMissed)})`;
}
