/**
 * Groups findings by what broke. A group has the findings with one check and kind of violation, and those of the checks
 * that one of their repros violates too. Its findings differ in their triggers, and need not have the same cause.
 */
import { canonicalJson } from '../../base/values/json.ts';
import type { Finding } from './summary.ts';

/** What a failure means for users, the worst first: lost or wrong data, an outage that outlasts its faults, or a missed SLO. */
export const IMPACTS = ['safety', 'outage', 'slo'] as const;

export interface FailureGroup {
  readonly impact: NonNullable<Finding['impact']>;
  /** The simplest finding. */
  readonly example: Finding;
  /** All findings, the simplest first. */
  readonly findings: readonly Finding[];
}

type Sized = Pick<Finding, 'severity'>;

export const compareSeverity = ({ severity: a }: Sized, { severity: b }: Sized): number =>
  a === undefined || b === undefined ? 0 : a.faults - b.faults || a.durationUs - b.durationUs || a.nodes - b.nodes;

/**
 * Orders findings by number of faults, depth of analysis, severity, JSON length, index and check. A total order makes the chosen example independent
 * of the merge order.
 */
export const compareFindings = (a: Finding, b: Finding): number =>
  a.schedule.length - b.schedule.length ||
  Number(a.minimising.isTriggerOnly === true) - Number(b.minimising.isTriggerOnly === true) ||
  compareSeverity(a, b) ||
  canonicalJson(a.schedule).length - canonicalJson(b.schedule).length ||
  a.index - b.index ||
  (a.property < b.property ? -1 : 1);

/** Returns a key for a check and a kind of violation. */
export const kindKey = ({ property, way = '' }: Pick<Finding, 'property' | 'way'>): string =>
  JSON.stringify([property, way]);

/** In a file from before release 0.7.0, only the failures of SLOs can be told apart. */
function impactOf({ impact, severity, recovery }: Finding): FailureGroup['impact'] {
  if (impact !== undefined || severity === undefined) return impact ?? 'safety';
  return recovery?.status === 'not recovered' ? 'outage' : 'slo';
}

/** Returns whether a finding is an SLO that is missed because of faults, without a lasting outage. */
export const isSloMiss = (finding: Finding): boolean => impactOf(finding) === 'slo' && finding.schedule.length > 0;

function keyOf(finding: Finding, position: number): string {
  if (finding.experiment !== undefined) return `experiment ${position}`;
  if (isSloMiss(finding)) return 'slo';
  // Whether a late recovery is shown never to come depends only on the time that is left in the run.
  const isLateRecovery = impactOf(finding) === 'outage' && finding.severity !== undefined;
  return isLateRecovery ? `recovery ${finding.property}` : kindKey(finding);
}

/** A violation with a subject, such as a route, identifies its bug, as the finding of an experiment does. */
const standsAlone = (finding: Finding): boolean =>
  finding.experiment !== undefined || finding.violation?.['subject'] !== undefined || isSloMiss(finding);

/** Returns whether shrinking has ended before it had tested all the faults. */
export const isRough = ({ schedule, minimising, necessity }: Finding): boolean =>
  schedule.length > 1 &&
  minimising.ended !== 'done' &&
  !necessity.every(({ without }) => without === 'passes' || without === 'other failure');

/**
 * Returns whether the repro of `finding` also shows the violation that `others` have. A violation that needs no fault
 * occurs in any repro, and an SLO is missed in most, so those join nothing of another class.
 */
function alsoShows(finding: Finding, others: readonly Finding[]): boolean {
  const other = others[0] as Finding;
  if (standsAlone(finding) || standsAlone(other) || impactOf(finding) !== impactOf(other)) return false;
  if (finding.schedule.length > 0 && others.some(({ schedule }) => schedule.length === 0)) return false;
  return finding.alsoViolates?.some((one) => others.map(kindKey).includes(kindKey(one))) === true;
}

/**
 * Ranks poor examples last. A fault on a client, or on a node without redundancy, misses an SLO in any design. A late
 * recovery says less than one that never comes.
 */
function weaknessOf(finding: Finding): number {
  const { severity, recovery } = finding;
  if (!isSloMiss(finding)) return Number(severity !== undefined && recovery?.status !== 'not recovered');
  return finding.affectsClients ? 2 : Number(finding.singlePointOfFailure !== undefined);
}

/**
 * A rough trigger may owe another violation to its needless faults. If its check has nothing better, it therefore joins no
 * group until it has been shrunk as an example.
 */
const awaitsExample = ({ property }: Finding, all: readonly Finding[]): boolean =>
  all.every((one) => one.property !== property || (one.minimising.isTriggerOnly === true && isRough(one)));

/** Returns the groups, the worst impact first, and otherwise in the order of `findings`. */
export function failureGroups(findings: readonly Finding[]): readonly FailureGroup[] {
  const kinds = [...Map.groupBy(findings, (one) => keyOf(one, findings.indexOf(one))).values()];
  // Each kind has the position of the first kind in its group.
  let labels = kinds.map((_, i) => i);
  for (const [i, own] of kinds.entries()) {
    const joining = own.filter((one) => !awaitsExample(one, findings));
    const joined = labels.filter((_, j) => i === j || joining.some((one) => alsoShows(one, kinds[j] ?? [])));
    labels = labels.map((label) => (joined.includes(label) ? Math.min(...joined) : label));
  }
  return [...new Set(labels)]
    .map((label): FailureGroup => {
      const members = kinds.filter((_, i) => labels[i] === label).flat();
      members.sort((a, b) => weaknessOf(a) - weaknessOf(b) || compareFindings(a, b));
      const example = members[0] as Finding;
      return { impact: impactOf(example), example, findings: members };
    })
    .sort((a, b) => IMPACTS.indexOf(a.impact) - IMPACTS.indexOf(b.impact));
}
