/** If a check holds, it also holds when the load continues four times as long. */
import { expect, test } from '@jest/globals';
import { runDesign } from '../verdicts/run-design.ts';
import { generateDesigns, SECONDS, textOf } from './designs.ts';

/** A difference is sampling noise unless it occurs with each of these seeds. */
const SEEDS = ['1', '2', '3', '4', '5', '6'];

/** Returns the verdicts of the longer run for the checks that break the property. */
function brokenByLongerRun(design) {
  let suspects;
  for (const seed of SEEDS) {
    const held = runDesign(textOf(design), { seed }).verdicts.filter(
      ({ check, status }) => status === 'held' && (suspects?.some((one) => one.check === check) ?? true),
    );
    if (held.length === 0) return [];
    const brokenIn = (options) =>
      runDesign(textOf(design, 4 * SECONDS), { seed, ...options }).verdicts.filter(
        ({ check, status }) => status !== 'held' && held.some((one) => one.check === check),
      );
    suspects = brokenIn({ reruns: false });
    // A run that is not repeated is cheaper, but is undecided about every release that has not finished.
    if (suspects.some(({ status }) => status === 'undecided')) suspects = brokenIn({});
    if (suspects.length === 0) return [];
  }
  return suspects.map(({ check, message }) => `${check}: ${message}`);
}

export function testLonger(designs) {
  test.each(generateDesigns(designs, 1))('design %#: what holds also holds in a longer run @slow', (design) => {
    expect({ text: textOf(design), broken: brokenByLongerRun(design) }).toEqual({ text: textOf(design), broken: [] });
  });
}
