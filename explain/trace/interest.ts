/** Rates how much an event or a state change would tell a reader, given what it does and how unusual that is. */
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

/** The interest of each kind of event. One that is unique in its run gains as much as a notable one has. */
export const INTEREST = {
  /** A node gains or loses leadership, or its author chose to note the event. An event gains this if a rule points to it. */
  decisive: 5,
  /** Trouble, a late message, a sentence of a model, or a change to a value that the check read or names. */
  notable: 3,
  /** A node changes its state or its disk, or it sends something other than it received. */
  routine: 1,
} as const;

/** The rating of each kind of change. Its surprise, from 0 to 1, is added. */
const RATING = { read: 3, evidence: 2, other: 0 } as const;

function rate({ events, frequencies, subjects, relevance }: Analysis, event: number, change: StateChange): number {
  const surprise = frequencies.surpriseOf(event, change);
  if (relevance.isRead(event, change)) return RATING.read + surprise;
  if (events.isOnClient(event) || !events.matters(event, change)) return RATING.other;
  const bits = subjects.inChanges[event] === 0 ? 0 : subjects.inChange(change);
  const evidence = relevance.hasValues && subjects.hasValues ? bits & ~subjects.keys : bits;
  return (evidence === 0 ? RATING.other : RATING.evidence) + surprise;
}

/** Returns the changes that are worth showing, the most relevant first. */
export function notableChanges(analysis: Analysis, event: number): StateChange[] {
  const rated = analysis.events
    .changesOf(event)
    .map((change) => ({ change, rating: rate(analysis, event, change), name: change.path.join('.') }));
  rated.sort((a, b) => b.rating - a.rating || (a.name < b.name ? -1 : Number(a.name > b.name)));
  return rated.filter(({ rating }, i) => rating > (i === 0 ? 0 : UNUSUAL)).map(({ change }) => change);
}

export const TROUBLE: ReadonlySet<string> = new Set(['timeout', 'boot', 'crash', 'gone', 'drop']);

/** Returns the interest that an event has whatever it is about, or 0. */
export function troubleOf(events: Events, event: number): number {
  let interest = 0;
  for (let row = event; row > 0; row = events.next[row] as number) {
    const kind = events.kind(row);
    if (kind === 'note') return INTEREST.decisive;
    if (events.isRoleChange(row)) {
      const phases = [events.label(row), events.phaseBefore(row) ?? ''];
      if (phases.some((phase) => events.rankOf(row, phase) === 'leading')) return INTEREST.decisive;
      interest = INTEREST.notable;
    } else if (
      TROUBLE.has(kind) ||
      (kind === 'deliver' && (events.isTooLate(row) || events.isDuplicate(row) || events.wasHeld(row))) ||
      (kind === 'send' && events.isError(row) && !events.isError(event))
    )
      interest = INTEREST.notable;
  }
  return interest;
}

export function interestOf(analysis: Analysis, event: number): number {
  const { events, frequencies } = analysis;
  const changes = events.changesOf(event).filter((change) => events.matters(event, change));
  const isEvidence = changes.some((change) => rate(analysis, event, change) >= RATING.evidence);
  const speaks = events.sentencesOf(event).length > 0;
  const isOwn = (row: number): boolean =>
    events.kind(row) === 'send' && ![events.payload(event), '{}', 'null'].includes(events.payload(row));
  const acts = changes.length > 0 || events.has(event, 'write') || events.rowsOf(event).some(isOwn);
  const isIgnored = events.kind(event) === 'deliver' && changes.length === 0 && frequencies.usuallyChangesState(event);
  const interest = Math.max(
    troubleOf(events, event),
    isEvidence || speaks || (events.kind(event) === 'deliver' && frequencies.isLate(event)) ? INTEREST.notable : 0,
    (acts || isIgnored) && !events.isOnClient(event) ? INTEREST.routine : 0,
  );
  if (interest === 0) return 0;
  return (
    (interest + frequencies.surprise(event) * INTEREST.notable) / (isDetail(analysis, event) ? INTEREST.notable : 1)
  );
}

/** A model says what matters about its requests. Its other events only explain a check of its state. */
export const isDetail = ({ events, relevance }: Analysis, event: number): boolean =>
  events.sentencesOf(event).length === 0 &&
  troubleOf(events, event) === 0 &&
  !events.isOfDesign(event) &&
  relevance.focus.reads.length === 0 &&
  events.isOnSpeaker(event);
