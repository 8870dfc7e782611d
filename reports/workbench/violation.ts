/** Shows the verdict of one check on the first screen: as the headline, as the first chart, and with the time cursor. */
import type { Design } from '../../design/core/design.ts';
import type { Micros } from '../../sim/base/time.ts';
import { html, isolated, withCode, type Markup } from '../base/markup.ts';
import { peakOf, zeros } from '../base/time-bins.ts';
import { linearAxis } from '../dashboard/axes.ts';
import { SHARE_PANEL, variantLine, type FirstChart, type Line } from '../dashboard/panels.ts';
import { MARKS, verdictText } from './checks-table.ts';
import { clock, listed } from './format.ts';
import type { CheckResult, Outcome, PlottedChart } from './messages.ts';
import { narrationAt } from './narration.ts';

/** Returns the violated check that the user chose, that the design expects or that fails first, or else an undecided one. */
export function leadingCheck({ promises, map: { end } }: Outcome, chosen?: string): CheckResult | undefined {
  const violated = promises
    .filter(({ status }) => status === 'violated')
    .sort((a, b) => Number(b.isExpected) - Number(a.isExpected) || (a.from ?? end) - (b.from ?? end));
  return (
    violated.find(({ check }) => check === chosen) ?? violated[0] ?? promises.find(({ status }) => status !== 'held')
  );
}

/** The headline is about the whole run, so it does not follow the time cursor. */
export function headlineMarkup(outcome: Outcome, leading: CheckResult | undefined): Markup {
  const { promises, map } = outcome;
  if (promises.length === 0) return html``;
  if (leading === undefined) return html`<strong>${MARKS.held} ${verdictText(outcome, false)}.</strong>`;
  const { check, status, from, sentence } = leading;
  const when = from === undefined || from >= map.end ? '' : ` at ${clock(from, map.end)}`;
  const others = promises.filter((one) => one !== leading && one.status === status).map((one) => one.check);
  const also = others.length > 0 && ` Also ${status}: ${listed(others)}.`;
  return html`<strong>${MARKS[status]} “${isolated(check)}” is ${status}${when}:</strong>
    ${withCode(sentence)}.${also}`;
}

/**
 * Returns the time of the violation. An SLO on requests opens on its worst failures. A loss that is found only at the end
 * opens on the peak of its chart, or on the fault that follows it.
 */
export function openingTime(outcome: Outcome, design: Design): Micros {
  const { opening, end, faults } = outcome.map;
  const { from, chart } = leadingCheck(outcome) ?? {};
  if (from === undefined) return opening;
  if (chart === undefined || !('values' in chart))
    return from >= end || (opening > from && narrationAt(outcome, design, opening).isBad) ? opening : from;
  if (from < end) return from;
  const bin = chart.values.indexOf(peakOf(chart.values));
  if (bin === chart.values.length - 1) return opening;
  const peak = (bin + 0.5) * (outcome.dashboard?.bins.width ?? 0);
  return Math.max(peak, faults.find(({ until }) => until > peak)?.at ?? 0);
}

/** Returns the line of the same check in each other variant. A check that counts violations and held has counted none. */
function variantLines(
  check: string,
  { title, name, limits }: PlottedChart,
  others: readonly Outcome[],
): readonly Line[] {
  return others.flatMap(({ title: variant, promises, dashboard }, i) => {
    const { chart, status } = promises.find((one) => one.check === check) ?? {};
    if (dashboard === undefined) return [];
    const none = status === 'held' && limits === undefined ? zeros(dashboard.bins) : undefined;
    const values = chart?.title === title && 'values' in chart ? chart.values : none;
    return values === undefined ? [] : variantLine({ name, values }, { title: variant, bins: dashboard.bins }, i);
  });
}

/** Returns the chart of the violated check, or else the shares of a component that is uneven in any variant. */
export function firstChart(
  outcome: Outcome,
  leading: CheckResult | undefined,
  others: readonly Outcome[],
): FirstChart | undefined {
  if (leading?.status !== 'violated') {
    const [uneven] = [outcome, ...others].flatMap(({ imbalances }) => imbalances);
    return uneven && { title: SHARE_PANEL, subject: uneven.component };
  }
  const { check, chart } = leading;
  if (chart === undefined || !('values' in chart)) return chart;
  const { title, remark, unit, name, values, limits } = chart;
  const lines: readonly Line[] = [
    { name, values, tone: 'red', shape: 'area' },
    ...(limits === undefined ? [] : [{ name: 'allowed', values: limits, tone: 'grey', shape: 'dashed' } as const]),
    ...variantLines(check, chart, others),
  ];
  const axis = linearAxis(Math.max(3, ...lines.map((line) => peakOf(line.values))), unit);
  return { title, remark, unit, axis, lines, slos: [] };
}
