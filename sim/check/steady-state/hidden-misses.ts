/**
 * Applies an objective that held in total to each client group, endpoint, shard and period, and to reads and writes.
 * A miss counts only if chance does not explain it (G-test).
 */
import { sum } from '../../base/collections.ts';
import { durationText, s, type Micros } from '../../base/time.ts';
import { onePerSubject, warning, type Warning } from '../../base/diagnostics/warning.ts';
import { DIVISIONS, type BinCounts, type Division, type SloEvidence } from '../core/slo-course.ts';
import type { Verdict } from '../core/verdict.ts';
import { isBelow, sizeOf, successRate, type Sample } from '../core/service-level.ts';

const PERIOD = s(10);

export interface HeldSlo extends SloEvidence {
  readonly verdict: Verdict;
}

/** A time in which the design accepts misses. */
export interface ExcusedTime {
  readonly at: Micros;
  readonly until: Micros;
}

const WORDS: Readonly<Record<Division, (name: string, items: string) => readonly [label: string, advice: string]>> = {
  group: (name, items) => [`${items} of ${name}`, `give them their own objective with \`for ${name}\``],
  endpoint: (name, items) => [
    `${items} to the endpoint ${name}`,
    `give them their own objective with \`for <server>.${name}\``,
  ],
  shard: (name, items) => [`${items} for the keys of ${name}`, 'accept the warning'],
  kind: (name) => [name, 'accept the warning'],
};

const sampleIn = ({ started, missed }: BinCounts, bins: readonly number[]): Sample => {
  const failed = sum(bins.map((bin) => missed[bin] as number));
  return { ok: sum(bins.map((bin) => started[bin] as number)) - failed, failed };
};

function missText({ verdict, within }: HeldSlo, sample: Sample, label: string): string {
  const miss = within === undefined ? 'failed' : `missed ${durationText(within)}`;
  return `“${verdict.check}” holds in total, but ${sample.failed} of ${sizeOf(sample)} ${label} ${miss}`;
}

/** One cause shows in several divisions, so only the first with a miss is reported. */
function missesOfClasses(slo: HeldSlo, bins: readonly number[], scopes: readonly string[]): readonly Warning[] {
  for (const division of DIVISIONS) {
    const missed = [...slo.course.classes[division]]
      .map(([name, counts]) => [name, sampleIn(counts, bins)] as const)
      .filter(([, sample]) => isBelow(sample, 1 - slo.budget));
    if (missed.length === 0) continue;
    return missed.flatMap(([name, sample]) => {
      const hasOwn = scopes.some((scope) => (division === 'endpoint' ? scope.endsWith(`.${name}`) : scope === name));
      const [label, advice] = WORDS[division](name, slo.items);
      return hasOwn ? [] : warning('hidden-miss', name, `${missText(slo, sample, label)}; fix them, or ${advice}`);
    });
  }
  return [];
}

function missOfPeriod(slo: HeldSlo, bins: readonly number[]): readonly Warning[] {
  const { course, budget, items, verdict } = slo;
  const length = Math.ceil(PERIOD / course.width);
  const [worst] = bins
    .filter((first) => first + length < course.started.length)
    .map((first) => ({
      first,
      sample: sampleIn(
        course,
        bins.filter((bin) => bin >= first && bin < first + length),
      ),
    }))
    .filter(({ sample }) => isBelow(sample, 1 - budget))
    .sort((a, b) => successRate(a.sample) - successRate(b.sample));
  if (worst === undefined) return [];
  const time = (bin: number): string => `${Math.round((bin * course.width) / s(1))}s`;
  const period = `from ${time(worst.first)} to ${time(worst.first + length)}`;
  const advice = `state what you accept with \`in every ${durationText(PERIOD)}\`, or with a \`recovery\` limit`;
  return [warning('hidden-miss', verdict.check, `${missText(slo, worst.sample, items)} ${period}; ${advice}`)];
}

/**
 * A class with its own objective of the same kind is left to that one, and so are periods if such an objective has a window.
 * Waits are correlated, so in a run that `isConstant`, chance alone makes slow periods.
 */
export function hiddenMisses(
  slos: readonly HeldSlo[],
  verdicts: readonly Verdict[],
  excused: readonly ExcusedTime[],
  isConstant: boolean,
): readonly Warning[] {
  if (verdicts.some(({ status }) => status !== 'held')) return [];
  const scopeOf = ({ verdict }: HeldSlo): string | undefined =>
    verdicts.find(({ check }) => check === verdict.check)?.scope;
  const kindOf = ({ waiting, within, items }: HeldSlo): unknown =>
    waiting === undefined ? within === undefined : items;
  const warnings = slos.flatMap((slo) => {
    const { width, missed } = slo.course;
    if (missed.every((count) => count === 0)) return [];
    const bins = [...missed.keys()].filter(
      (bin) => !excused.some(({ at, until }) => (bin + 1) * width > at && bin * width < until),
    );
    const alike = slos.filter((other) => kindOf(other) === kindOf(slo));
    const ofClasses = missesOfClasses(
      slo,
      bins,
      alike.flatMap((other) => scopeOf(other) ?? []),
    );
    const hasWindow = alike.some(
      (other) => other.verdict.measured?.window !== undefined && (scopeOf(other) ?? scopeOf(slo)) === scopeOf(slo),
    );
    return ofClasses.length > 0 || hasWindow || (isConstant && slo.within !== undefined)
      ? ofClasses
      : missOfPeriod(slo, bins);
  });
  return onePerSubject(warnings);
}
