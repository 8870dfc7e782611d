/** The status, the findings and the warnings of a command that measures a scenario in many runs. */
import { intendedLine } from '../../sim/base/diagnostics/exceptions.ts';
import {
  isAdvice,
  reviewWarnings,
  warningKey,
  type Warning,
  type WarningPolicy,
} from '../../sim/base/diagnostics/warning.ts';
import type { RunNotes } from '../../sim/experiment/run-notes.ts';
import type { BaselineRun, FaultImpact } from '../../sim/experiment/weak-points.ts';
import { untested, type Outline, type ReportStatus } from '../model/report.ts';
import { singleFailures, weakPointsConclusion, weakPointsStatus } from './weak-points-text.ts';

/** The runs of one scenario. */
interface Measured {
  /** The warnings that do not depend on a configuration. */
  readonly notices: readonly Warning[];
  readonly configurations?: readonly (RunNotes & { readonly label: string })[];
  readonly policy?: WarningPolicy;
}

export const NO_WEAK_POINT = 'no weak point';

const MAX_LABELS = 3;

/** Keeps the first note with each key, and names the configurations that have one in its message. */
function labelled<Note extends { readonly message: string }>(
  { configurations = [] }: Measured,
  notesIn: (configuration: RunNotes) => readonly Note[] | undefined,
  keyOf: (note: Note) => string,
): Note[] {
  const all = configurations.flatMap((one) => (notesIn(one) ?? []).map((note) => ({ note, label: one.label })));
  return [...Map.groupBy(all, ({ note }) => keyOf(note)).values()].map((same) => {
    const [first, ...others] = new Set(same.map(({ label }) => label));
    const { note } = same[0] as (typeof all)[number];
    const more = others.length > MAX_LABELS ? ` and ${others.length - MAX_LABELS} more` : '';
    const also = others.length === 0 ? '' : ` (also ${others.slice(0, MAX_LABELS).join('; ')}${more})`;
    return { ...note, message: `${first}${also}: ${note.message}` };
  });
}

/**
 * A measurement lists violated checks, but they do not decide its status: finding the limits is its purpose. A gap in the
 * scenario itself, such as a misread setting, does: the numbers are then those of another system.
 */
export function experimentOutline(status: ReportStatus, ...scenarios: readonly Measured[]): Outline {
  const reviews = scenarios.map((one) =>
    reviewWarnings([...one.notices, ...labelled<Warning>(one, ({ warnings }) => warnings, warningKey)], one.policy),
  );
  const accepted = reviews.flatMap((review) => review.accepted ?? []);
  const unmet = scenarios.flatMap((one) =>
    labelled(
      one,
      (notes) => notes.unmet,
      (verdict) => `${verdict.status} ${verdict.check}`,
    ),
  );
  const unaccepted = reviews.flatMap(({ warnings }) => warnings);
  const gaps = unaccepted.filter((one) => !isAdvice(one));
  const undecided = unmet.filter((one) => one.status === 'undecided' && !gaps.some(({ code }) => code === one.reason));
  return {
    status: status === 'passed' && gaps.length > 0 ? 'undecided' : status,
    findings: unmet.filter((one) => one.status === 'violated').map(({ check, message }) => ({ check, message })),
    warnings: unaccepted.filter(isAdvice),
    ...(accepted.length > 0 && { accepted }),
    ...(reviews.some(({ failsStrict }) => failsStrict) && { failsStrict: true }),
    untested: [
      ...gaps.map((gap) => ({ ...gap, message: `${gap.message}. If that is intended, add ${intendedLine([gap])}` })),
      ...undecided.map(({ reason = 'inconclusive', check, message }) => untested(reason, check, message)),
    ],
  };
}

/**
 * A scan cannot pass if a check fails unexpectedly without faults, or is undecided then. The exception is a check that
 * needs a fault, such as recovery, and has held with one. Nor can it pass if one avoidable failure violates safety.
 */
export function weakPointsOutline(baseline: BaselineRun, damages: readonly FaultImpact[], measured: Measured): Outline {
  const unmet = (baseline.unmet ?? []).filter(({ check, status }) =>
    status === 'violated'
      ? !baseline.excused?.includes(check)
      : !damages.some(({ decided }) => decided?.includes(check)),
  );
  const failures = singleFailures(damages).map((one) => ({
    ...one,
    unmet: one.unmet?.filter(({ check }) => !baseline.excused?.includes(check)) ?? [],
  }));
  const configurations = [{ label: 'without faults', warnings: baseline.warnings ?? [], unmet }, ...failures];
  const outline = experimentOutline('passed', { ...measured, configurations });
  const scan = weakPointsStatus(damages);
  const conclusion = { check: NO_WEAK_POINT, message: weakPointsConclusion(damages) };
  const findings = [...outline.findings, ...(scan === 'failed' ? [conclusion] : [])];
  const status =
    findings.length > 0 || outline.failsStrict ? 'failed' : outline.untested.length > 0 ? 'undecided' : scan;
  return { ...outline, status, findings };
}
