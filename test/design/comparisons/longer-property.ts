/** If a check holds, it also holds when the load continues four times as long. */
import { expect, test } from '@jest/globals';
import { run, s } from '../../../sim/index.ts';
import { scenarioFrom } from '../../support/run-design.ts';
import { generateDesigns, SECONDS, textOf } from './designs.ts';

/** A difference is sampling noise unless it occurs with each of these seeds. */
const SEEDS = ['1', '2', '3', '4', '5', '6'];
const LONGER = 4 * SECONDS;

/**
 * Returns the verdicts of a run, and those of its repetition with the longer duration, if it made one to confirm them. The audits that
 * only warn are left out, because they repeat the run too.
 */
function verdictsOf(design, seconds, options) {
  const scenario = scenarioFrom(textOf(design, seconds));
  const byDuration = new Map();
  const spy = {
    recordsMetrics: true,
    begin: (view) => (verdicts) => {
      byDuration.set(view.end, verdicts);
      return {};
    },
  };
  const audits = (built) => [...scenario.audits(built).filter((one) => one.recordsMetrics), spy];
  const { verdicts } = run({ ...scenario, audits }, { history: 'auto', ...options });
  return { verdicts, longer: byDuration.get(s(LONGER)) };
}

/** Returns the verdicts of the longer run for the checks that break the property. */
function brokenByLongerRun(design) {
  let suspects;
  for (const seed of SEEDS) {
    const { verdicts, longer } = verdictsOf(design, SECONDS, { seed });
    const held = verdicts.filter(
      ({ check, status }) => status === 'held' && (suspects?.some((one) => one.check === check) ?? true),
    );
    if (held.length === 0) return [];
    const isBroken = ({ check, status }) => status !== 'held' && held.some((one) => one.check === check);
    suspects = (longer ?? verdictsOf(design, LONGER, { seed, reruns: false }).verdicts).filter(isBroken);
    // A run that is not repeated is cheaper, but is undecided about every release that has not finished.
    if (suspects.some(({ status }) => status === 'undecided'))
      suspects = verdictsOf(design, LONGER, { seed }).verdicts.filter(isBroken);
    if (suspects.length === 0) return [];
  }
  return suspects.map(({ check, message }) => `${check}: ${message}`);
}

export function testLonger(designs) {
  test.each(generateDesigns(designs, 1))('design %#: what holds also holds in a longer run @slow', (design) => {
    expect({ text: textOf(design), broken: brokenByLongerRun(design) }).toEqual({ text: textOf(design), broken: [] });
  });
}
