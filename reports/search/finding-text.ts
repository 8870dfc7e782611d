/** Formats the parts of a finding. */
import { withoutLabel } from '../../explain/facts/fault-role.ts';
import type { Divergence } from '../../sim/search/trials/determinism.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import type { UndecidedReason } from '../../sim/search/coverage/undecided-reasons.ts';
import { caveatBlock, listBlock, type Block } from '../model/report.ts';
import type { FindingEntry, SearchEntry } from './search-entry.ts';
import { counted, exactTime, instant, length } from '../../explain/base/quantity.ts';
import { withWritesReached } from '../views/writes-reached.ts';
import { failuresText } from './experiment-texts.ts';
import { writesTestedText } from './writes-tested.ts';

/** Formats a fault's timing as the schedule has it: `at 4.8s for 1.2s`, or `at 4.8s`. */
export function whenText({ fault }: Pick<NecessityRow, 'fault'>): string {
  const at = `at ${exactTime(String(fault['at']))}`;
  if (fault['stays'] === true) return `${at}, permanently`;
  return fault['for'] === undefined ? at : `${at} for ${exactTime(String(fault['for']))}`;
}

/** Returns the heading of a finding: its route and diagnosis, or the violated check after any reason for its rank. `isAlone` is false if it stands for other findings too. */
export function headingText(
  { property, recovery, singlePointOfFailure, experiment, severity }: Finding,
  isAlone = true,
): string {
  if (experiment !== undefined) return `${experiment.route}: ${experiment.diagnosis ?? property}`;
  if (singlePointOfFailure !== undefined && isAlone)
    return `single point of failure ${singlePointOfFailure}: ${property}`;
  return recovery?.status === 'not recovered' && (isAlone || severity !== undefined)
    ? `does not recover: ${property}`
    : property;
}

/** Returns the most relevant source line of a finding, such as `api.js:18`. */
export const sourceLineOf = (evidence: FindingEntry['evidence']): string | undefined =>
  evidence?.find(([label]) => label === 'source')?.[1];

/**
 * Says whether and when the system recovered. Returns undefined if that was not measured. The message of a recovery check
 * has its own verdict and time, so only the kind of a lasting outage is added to it.
 */
export function recoveryText({ recovery, measuresRecovery, schedule }: Finding): string | undefined {
  if (recovery === undefined || (measuresRecovery && recovery.status !== 'not recovered')) return undefined;
  if (recovery.status === 'undecided') return `undecided: ${recovery.reason}`;
  if (recovery.status === 'not recovered') {
    const low = `goodput ${measuresRecovery ? 'stays low' : `is still low ${length(recovery.observedUs)}`} after the last fault`;
    return recovery.idle
      ? `not in this run: ${low}. Nothing is overloaded, so the system is stuck or waiting for a timer`
      : `never (metastable): ${low}, and is not improving`;
  }
  const since = schedule.some(({ stays }) => stays === true) ? 'although a fault remains' : 'after the last fault';
  return `goodput is back ${recovery.timeUs === 0 ? 'immediately' : length(recovery.timeUs)} ${since}`;
}

export const UNHEALED_TEXT = 'a fault never heals, to test that a majority works without a minority';

/** Gives the line that excludes the faults that never heal. It covers every kind, because another kind can have the same effect. */
export function permanenceText({ neverHeals }: Finding, { isDesign = false }): string | undefined {
  if (neverHeals !== true) return undefined;
  const line = isDesign ? 'limits: { must heal: all }' : 'nemesis: { limits: { mustHeal: [() => true] } }';
  return `${UNHEALED_TEXT}. If the system need not, add \`${line}\` to the ${isDesign ? 'design' : 'scenario'}`;
}

/** Formats the seed, such as `1/15`. If shrinking used another seed, both are given. */
export const seedText = ({ seed, repro }: Finding): string =>
  repro === undefined || repro.seed === seed ? seed : `${seed} (shrunk with ${repro.seed})`;

/** Formats the number of faults before and after shrinking: `6 → 2`. */
export const shrinkText = ({ drawn, schedule }: Finding): string => `${drawn.length} → ${schedule.length}`;

/** Says how a failure was found: `in 3 schedules`. One that needs no fault counts every violation of its kind. */
export function originText({ count, experiment, schedule, faultsUnknown }: Finding): string {
  if (experiment !== undefined) return 'in an experiment';
  const mayHideCauses = count > 1 && schedule.length === 0 && faultsUnknown !== true;
  return `in ${counted(count, 'schedule')}${mayHideCauses ? ' (some may have other causes)' : ''}`;
}

export const withoutText = ({ without, isKnown }: NecessityRow): string =>
  without === 'not tested'
    ? 'may not be needed'
    : `without it, the run ${without === 'undecided' ? 'has no verdict' : withoutLabel(without, isKnown)}`;

/** Formats the time of the violation, or notes that the run ended with an error. */
export const momentText = ({ at }: Pick<Finding, 'at'>): string =>
  at === undefined ? 'ended with an error' : `at ${instant(at)}`;

/** The most runs that `minimising.runs` counts for a failure that was only reproduced and verified. */
const BESIDE = 4;

/** Says what shrinking left undone, and whether it reduced the load. Returns undefined if there is nothing to note. */
export function endedText({ minimising, schedule }: Finding, { isForTest = false } = {}): string | undefined {
  const { load, stormLoad } = minimising;
  const rates = Object.entries(stormLoad ?? {}).map(([name, value]) => `${name}=${String(value)}`);
  const lowered = stormLoad && `the search lowered the load for this storm, with ${rates.join(' ')}`;
  const reduced = load && `shrinking reduced the load from ${counted(load.from, 'operation')} to ${load.to}`;
  // A schedule without faults is minimal.
  const effort = schedule.length === 0 ? undefined : effortText(minimising, isForTest);
  return [effort, lowered, reduced].filter((text) => text !== undefined).join('; ') || undefined;
}

function effortText(
  { ended, runs, steps = {}, budget, onlyRemoves }: Finding['minimising'],
  isForTest: boolean,
): string | undefined {
  const caveat = 'the schedule may not be minimal';
  if (ended === 'stopped')
    return runs <= BESIDE && Object.keys(steps).length === 0
      ? `not shrunk, because of an interruption or a timeout: ${caveat}`
      : `shrinking was interrupted after ${counted(runs, 'run')}: ${caveat}`;
  if (ended === 'done')
    return (
      onlyRemoves &&
      `with a budget of ${counted(budget ?? runs, 'run')}, shrinking only removes faults${isForTest ? '' : '; --budget 300 also shrinks durations and the load'}`
    );
  if (budget === undefined ? runs <= BESIDE : budget === 0) return undefined;
  return `shrinking ran out of runs, so ${caveat}${isForTest ? '' : `; raise --budget${budget === undefined ? '' : ` above ${budget}`}`}`;
}

/** Formats the counts of verdicts: `20 schedules: 11 held, 9 violated`. */
export function countsText({ summary, extent }: Pick<SearchEntry, 'summary' | 'extent'>): string {
  const { schedules, held, violated, undecided, unjudged, broke, known } = summary;
  const parts = [
    held > 0 ? `${held} ${summary.from ? 'without the repro’s failure' : 'held'}` : '',
    violated > 0 ? `${violated} violated` : '',
    known?.schedules ? `${known.schedules} with only known findings` : '',
    undecided > 0 ? `${undecided} undecided` : '',
    unjudged > 0 ? `${unjudged} not evaluated` : '',
    broke > 0 ? `${broke} ended with an error` : '',
  ].filter((part) => part !== '');
  const counts = `${extentText(schedules, extent)}${summary.stoppedEarly && !extent?.interrupted ? ', stopped early' : ''}: ${parts.join(', ') || (summary.experiments ? 'none ran' : 'nothing ran')}`;
  const { experiments } = summary;
  const { tested = 0, total = 0 } = experiments?.businessWrites ?? {};
  if (experiments?.isUndecided && total > 0)
    return `${counts}; ${tested} of ${counted(total, 'business write')} tested`;
  if (experiments?.writes?.length || experiments?.isUndecided) return `${counts}; ${writesTestedText(experiments)}`;
  return withWritesReached(counts, summary.coverage.sessions);
}

/** Formats how much of the search ran: `891 of 20,000 schedules, interrupted, 3 of 4 shards`. */
function extentText(schedules: number, extent: SearchEntry['extent']): string {
  const { planned = schedules, interrupted = false, shards = 1, of = 1 } = extent ?? {};
  const ran = planned > schedules ? `${schedules} of ${counted(planned, 'schedule')}` : counted(schedules, 'schedule');
  return [ran, ...(interrupted ? ['interrupted'] : []), ...(shards < of ? [`${shards} of ${of} shards`] : [])].join(
    ', ',
  );
}

/** Formats the parameters that differ from their defaults: `fsync=true`. */
export const changedTexts = ({ changed = {} }: Pick<SearchEntry, 'changed'>): string[] =>
  Object.entries(changed).map(([name, value]) => `${name}=${value}`);

/** Formats the totals of a search: `2 failures`, `10 min virtual`, `412 further runs`. */
export const workTexts = ({
  findings,
  virtualTime,
  extraRuns,
  experiments,
  known,
}: SearchSummary): [string, ...string[]] => [
  failuresText({ findings, ...(known && { known }) }),
  ...(experiments && virtualTime === 0 ? [] : [`${length(virtualTime)} virtual`]),
  ...(extraRuns === 0 ? [] : [counted(extraRuns, 'further run')]),
];

/**
 * Lists the checks that had nothing to evaluate: `linearizable register in 5 schedules`. A summary does not keep the
 * checks' messages, but its counts show the usual reason, which is that no operation succeeded.
 */
export function notEvaluatedTexts({ coverage: { unjudged, mixes } }: SearchSummary): string[] {
  const withoutSuccess = Object.values(mixes).reduce(
    (sum, { runs, begun, ok }) => sum + (begun > 0 && ok === 0 ? runs : 0),
    0,
  );
  const reason =
    withoutSuccess === 0 ? '' : ` (no operation succeeded in at least ${counted(withoutSuccess, 'schedule')})`;
  return Object.entries(unjudged).map(
    ([check, runs], i, all) => `${check} in ${counted(runs, 'schedule')}${i === all.length - 1 ? reason : ''}`,
  );
}

const MAX_REASONS = 3;
/** These reasons seldom keep a search from passing, so the others are listed first. */
const MINOR_REASONS: readonly string[] = [
  'nothing-to-evaluate',
  'no-progress',
  'no-baseline',
  'total-outage',
  'fault-never-heals',
];
const rankOf = ({ code = '' }: UndecidedReason): number => Number(MINOR_REASONS.includes(code));

/**
 * Lists the most frequent reasons why runs had no verdict: either the gaps in the simulation, or the other reasons. `unit`
 * is the noun for a run. A run in which another check was violated counts too.
 */
function reasonTexts(reasons: readonly UndecidedReason[] = [], gaps: boolean, unit = 'schedule'): string[] {
  const chosen = reasons
    // The limit of the SLOs has a line of its own.
    .filter(({ isGap = false, code }) => isGap === gaps && code !== 'several-failures')
    .toSorted((a, b) => rankOf(a) - rankOf(b) || b.runs - a.runs);
  const texts = chosen.map(({ text, runs }) =>
    gaps
      ? `a gap in Orrery, not a bug in your system, left ${counted(runs, unit)} without a verdict: ${text}`
      : `for a check in ${counted(runs, unit)}: ${text}`,
  );
  const rest = texts.length - MAX_REASONS;
  return rest > 0 ? [...texts.slice(0, MAX_REASONS), `and ${counted(rest, 'other reason')}`] : texts;
}

export const noVerdictBlocks = (reasons: readonly UndecidedReason[] | undefined, unit?: string): readonly Block[] => [
  caveatBlock('gap', reasonTexts(reasons, true, unit)),
  listBlock('no verdict', reasonTexts(reasons, false, unit)),
];

/** Names a role in a phase: `server while leader`. The phase of a running program or service equals its role. */
export const targetText = ({ role, phase }: { readonly role: string; readonly phase: string }): string =>
  phase === '' || phase === role || phase === 'program' ? role : `${role} while ${phase}`;

export const faultNoun = (kind: string): string => (kind === 'slow' ? 'slowdown' : kind);

export function divergenceText(divergence: Divergence): readonly string[] {
  if (divergence.kind === 'outcome')
    return [`${divergence.part} differs`, `reused worker  ${divergence.first}`, `fresh worker   ${divergence.second}`];
  const { row, first, second } = divergence;
  const side = (event: typeof first): string =>
    event === undefined ? 'had ended' : `${instant(event.at)}  ${event.text}`;
  return [`event ${row} is the first that differs`, `reused worker  ${side(first)}`, `fresh worker   ${side(second)}`];
}
