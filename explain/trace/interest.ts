/** Rates how much an event or a state change would tell a reader, given what it does and how unusual that is. */
import { phaseRank } from '../../sim/base/phases.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';
import { UNUSUAL, type Frequencies } from './frequencies.ts';
import type { Losses } from './losses.ts';
import type { Relevance } from './relevance.ts';
import type { Subjects } from './subjects.ts';

export interface Analysis {
  readonly events: Events;
  readonly frequencies: Frequencies;
  readonly subjects: Subjects;
  readonly relevance: Relevance;
  readonly losses: Losses;
}

/** The interest of each kind of event. */
const INTEREST = {
  /** A node takes a leading role that another still has. */
  conflict: 1.5,
  /** A node gains or loses leadership, or notes something about a value that the check names. */
  decisive: 1.1,
  /** An actor's author chose to note it. */
  note: 0.85,
  /** A value that the check names is first stored, a read's entry is last changed, or a node omits a message that it usually sends. */
  turningPoint: 0.75,
  /** A timeout, an error, a restart, or a change of phase or mode. */
  trouble: 0.6,
  /** A change to a value that the check read or names. */
  evidence: 0.55,
  /** A message is lost. The step of its fault already implies that. */
  loss: 0.35,
  /** A node sends such a value from its own state, changes what it has under the violation's key, or ignores a message. */
  source: 0.4,
  /** A node changes its state, or sends something other than it received. */
  routine: 0.2,
  /** A node passes a message on. */
  relay: 0.05,
} as const;

/** An event that is unique in its run gains as much interest as trouble has. */
const SURPRISE = INTEREST.trouble;

/** The rating of each kind of change. Its surprise, from 0 to 1, is added. */
const RATING = { read: 3.5, evidence: 2.5, named: 1.5, mode: 0.9, sameKey: 0.3, other: 0.1, bookkeeping: 0 } as const;
/** Apart from the first, changes with a lower rating are not shown. */
const LEAST_RATING = 0.7;

/** Returns true for a rare change to a scalar at the top of the state, such as a status, a term or a view. */
const isModeChange = ({ frequencies }: Analysis, event: number, change: StateChange): boolean =>
  change.path.length === 1 &&
  !change.isItem &&
  (typeof change.after !== 'object' || change.after === null) &&
  frequencies.isRareField(event, change);

/** In these fields, the models of the library keep the state of their call policies and their routes. */
const BOOKKEEPING: readonly unknown[] = ['guard', 'routing'];

const isBookkeeping = (events: Events, event: number, { path }: StateChange): boolean =>
  BOOKKEEPING.includes(path[0]) && !events.isCustom(event);

/** `keys` are the strings in the event's message. */
function rate(analysis: Analysis, event: number, change: StateChange, keys: readonly string[]): number {
  const { events, frequencies, subjects, relevance } = analysis;
  const surprise = frequencies.surpriseOf(event, change);
  if (relevance.isRead(event, change)) return RATING.read + surprise;
  if (events.isOnClient(event) || isBookkeeping(events, event, change)) return RATING.bookkeeping;
  const bits = subjects.inChanges[event] === 0 ? 0 : subjects.inChange(change);
  if ((bits & ~subjects.keys) !== 0 || (bits !== 0 && subjects.isEntry(change))) {
    // Unrelated events routinely replace old values, as in a table of recent requests.
    const isRemoval = change.after === undefined || subjects.inChange({ ...change, before: undefined }) === 0;
    const isReplaced = typeof change.before === 'object' && change.after !== undefined;
    const isUnprompted = subjects.inRow[event] === 0 && events.kind(event) !== 'boot';
    const isCleanUp = isRemoval && isUnprompted && (surprise < UNUSUAL || isReplaced);
    if (!isCleanUp) return RATING.evidence + surprise;
  }
  const isOfOwnKey = keys.some((key) => change.path.includes(key));
  if (isOfOwnKey && relevance.sources.has(event) && !frequencies.isCounter(event, change))
    return RATING.named + surprise;
  if (surprise > UNUSUAL && subjects.namesField(change)) return RATING.named + surprise;
  if (isModeChange(analysis, event, change)) return RATING.mode + surprise;
  if (isOfOwnKey || (bits !== 0 && subjects.inValue(change.path) !== 0)) return RATING.sameKey + surprise;
  return frequencies.isCounter(event, change) ? RATING.bookkeeping : RATING.other + surprise;
}

/** Returns the changes that are worth showing, the most relevant first. */
export function notableChanges(analysis: Analysis, event: number): StateChange[] {
  const keys = analysis.relevance.writers.keysOf(event);
  const rated = analysis.events
    .changesOf(event)
    .filter((change) => !isBookkeeping(analysis.events, event, change))
    .map((change) => ({
      change,
      rating: rate(analysis, event, change, keys),
      name: change.path.join('.'),
    }));
  rated.sort((a, b) => b.rating - a.rating || (a.name < b.name ? -1 : Number(a.name > b.name)));
  // A message that only moves a counter, as an acknowledgement does, has nothing else to show.
  const least =
    analysis.events.kind(event) === 'deliver' &&
    analysis.relevance.isTied(event) &&
    rated.length === 1 &&
    !analysis.events.isOnClient(event)
      ? -1
      : RATING.sameKey;
  const notable = rated.filter(({ rating }, i) => rating >= LEAST_RATING || (i === 0 && rating > least));
  const names = new Set(notable.map(({ name }) => name));
  return rated.filter(({ name }) => names.has(name)).map(({ change }) => change);
}

const TROUBLE: ReadonlySet<string> = new Set(['timeout', 'boot', 'crash']);

/** Returns the interest that an event has whatever it is about, or 0. */
export function troubleOf(analysis: Analysis, event: number): number {
  const { events, subjects } = analysis;
  let interest: number = events.kind(event) === 'drop' ? INTEREST.loss : 0;
  for (let row = event; row > 0; row = events.next[row] as number) {
    const kind = events.kind(row);
    if (kind === 'phase' && events.isRoleChange(row)) {
      if (events.rivalsOf(row).length > 0) return INTEREST.conflict;
      const phases = [events.label(row), events.phaseBefore(row) ?? ''];
      if (phases.some((phase) => phaseRank(phase) === 'leading')) return INTEREST.decisive;
      interest = Math.max(interest, INTEREST.trouble);
    } else if (kind === 'note') {
      if (((subjects.inRow[row] as number) & ~subjects.keys) !== 0) return INTEREST.decisive;
      interest = INTEREST.note;
    } else if (
      TROUBLE.has(kind) ||
      (kind === 'deliver' &&
        (events.isTooLate(row) || events.isDuplicate(row) || (events.wasHeld(row) && !events.isOnClient(row)))) ||
      (kind === 'send' && events.isError(row) && !events.isError(event))
    )
      interest = Math.max(interest, INTEREST.trouble);
  }
  if (interest > 0 || events.isOnClient(event)) return interest;
  return events.changesOf(event).some((change) => isModeChange(analysis, event, change)) ? INTEREST.trouble : 0;
}

export function interestOf(analysis: Analysis, event: number): number {
  const { events, subjects, relevance, frequencies } = analysis;
  const changes = events.changesOf(event);
  const keys = changes.length === 0 ? [] : relevance.writers.keysOf(event);
  const best = changes.reduce((most, change) => Math.max(most, rate(analysis, event, change, keys)), 0);
  const trouble = troubleOf(analysis, event);
  const isEvidence = best >= RATING.evidence;
  if (events.isOnClient(event) && trouble === 0 && !isEvidence) return INTEREST.relay;
  const sends = events.rowsOf(event).filter((row) => events.kind(row) === 'send');
  if (
    (events.isResumed(event) || events.kind(event) === 'timer' || events.kind(event) === 'sync') &&
    !events.rowsOf(event).some((row) => events.kind(row) === 'write') &&
    trouble === 0 &&
    sends.length === 0 &&
    best <= RATING.sameKey
  )
    return 0;
  const received = subjects.keys | (subjects.inRow[event] as number);
  const isOwn = (row: number): boolean => ![events.payload(event), '{}', 'null'].includes(events.payload(row));
  const isTied = relevance.isTied(event);
  const isTurningPoint =
    relevance.firstStores.has(event) ||
    relevance.turningPoints.has(event) ||
    relevance.readWriters.has(event) ||
    (isTied && frequencies.omittedMessage(event) !== undefined);
  const interest = Math.max(
    trouble,
    isTurningPoint ? INTEREST.turningPoint : 0,
    (isEvidence || (relevance.sources.has(event) && best > RATING.sameKey)) && isTied ? INTEREST.evidence : 0,
    isTied && events.kind(event) === 'deliver' && changes.length === 0 && frequencies.usuallyChangesState(event)
      ? INTEREST.source
      : 0,
    sends.some((row) => ((subjects.inRow[row] as number) & ~received) !== 0) ? INTEREST.source : 0,
    !relevance.hasValues && subjects.inChanges[event] !== 0 ? INTEREST.source : 0,
    best > 0 || sends.some(isOwn) ? INTEREST.routine : INTEREST.relay,
  );
  return interest + frequencies.surprise(event) * SURPRISE;
}
