/** A search for capacity: every probe, in the order of the load, and the answer. */
import type { Capacity, Probe } from '../../sim/experiment/capacity.ts';
import { figureText } from './figure-text.ts';
import { capacityCells, loadText } from './rows.ts';
import { narrowText } from './narrow-text.ts';
import { textTable } from './text-table.ts';

export function capacityText(load: string, probes: readonly Probe[], answer: Capacity): string {
  const { head, rows } = capacityCells(load, probes);
  const narrow = narrowText(
    probes,
    probes.map((probe) => `${load}=${loadText(probe)}`),
  );
  return [
    textTable(head, rows, 0),
    ...(narrow === undefined ? [] : [narrow]),
    capacityAnswer(load, probes, answer),
  ].join('\n\n');
}

export function capacityAnswer(load: string, probes: readonly Probe[], { highest, lowestMissed }: Capacity): string {
  const shown = (amount: number): string =>
    probes.find((one) => one.load === amount)?.value ?? figureText(amount, false);
  if (highest === undefined) return `not even ${load} = ${shown(lowestMissed ?? NaN)} meets the objectives`;
  if (lowestMissed === undefined) return `capacity: at least ${load} = ${shown(highest)}, the most that was tried`;
  return `capacity: ${load} = ${shown(highest)} (missed at ${shown(lowestMissed)})`;
}
