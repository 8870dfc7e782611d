/** Formats amounts of skew, drift, pause and delay: those that a finding needs, and those that a scenario assumes. */
import { TIMING_KINDS, TIMING_LIMITS, type TimingKind } from '../../sim/base/timing-kinds.ts';
import { durationText } from '../../sim/base/time.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { untested } from '../model/report.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import { length } from '../../explain/base/quantity.ts';

export const TIMING_NAMES: Readonly<Record<TimingKind, string>> = {
  skew: 'clock skew',
  drift: 'clock drift',
  pause: 'pause',
  delay: 'message delay',
};

export const amountText = (kind: TimingKind, amount: number): string =>
  kind === 'drift' ? `${amount} ppm` : length(amount);

/** Returns the line with which a scenario assumes at most this amount. */
export function assumptionLine(kind: TimingKind, amount: number, isDesign: boolean): string {
  const isDrift = kind === 'drift';
  if (isDesign)
    return `limits: { max ${TIMING_NAMES[kind]}${isDrift ? ` ppm: ${amount}` : `: ${durationText(amount)}`} }`;
  return `nemesis: { limits: { ${TIMING_LIMITS[kind]}: ${isDrift ? amount : `'${durationText(amount)}'`} } }`;
}

/** Most faults sample the delay of each message, so its amount is their upper limit. */
export const needText = (kind: TimingKind, amount: number): string =>
  `${kind === 'delay' ? 'faults that delay messages by up to' : `a ${TIMING_NAMES[kind]} of`} ${amountText(kind, amount)}`;

/** The drift of a clock that has stopped, and one that any working clock stays within. */
const STOPPED_PPM = 1_000_000;
const WORKING_PPM = 1_000;

type TimingNeed = NonNullable<Finding['timing']>[number];

const isStoppedClock = ({ kind, failsAt }: TimingNeed): boolean => kind === 'drift' && failsAt >= STOPPED_PPM;

export function timingNeedText(need: TimingNeed): string {
  const { kind, failsAt, passesAt } = need;
  if (isStoppedClock(need)) return 'this example needs a clock that stops';
  const text = `this example fails with ${needText(kind, failsAt)}, and not with ${amountText(kind, passesAt)}`;
  return kind === 'delay' ? `${text} (a message's own delay can be shorter)` : text;
}

export const timingTexts = ({ timing = [] }: Finding, { isDesign = false }): string[] =>
  timing.map((need) =>
    isStoppedClock(need)
      ? `${timingNeedText(need)}. To assume that none does, add \`${assumptionLine(need.kind, WORKING_PPM, isDesign)}\``
      : `${timingNeedText(need)}. If you may assume no more than that, add \`${assumptionLine(need.kind, need.passesAt, isDesign)}\``,
  );

/** Returns undefined if the scenario assumes nothing. */
export function assumptionsText({ restrictions }: SearchSummary): string | undefined {
  const texts = TIMING_KINDS.flatMap((kind) => {
    const amount = restrictions?.timing?.[kind];
    return amount === undefined ? [] : `${TIMING_NAMES[kind]} ≤ ${amountText(kind, amount)}`;
  });
  return texts.length === 0 ? undefined : `${texts.join(', ')}; nothing beyond that was tested`;
}

export const assumptionWarnings = (summary: SearchSummary): Warning[] =>
  [assumptionsText(summary) ?? []].flat().map((text) => untested('excluded', 'timing', `assumed ${text}`));
