/**
 * Chooses the events that explain a violation. An event is worth a step if it is tied to the violation and unusual in
 * the run. Each choice folds the event's repetitions into it, and makes its own causes more relevant.
 */
import { phaseRank } from '../../../sim/base/phases.ts';
import type { Micros } from '../../../sim/base/time.ts';
import type { StateChange } from '../../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';
import type { Frequencies } from './frequencies.ts';
import { INHERITED, TIE, type Relevance } from './relevance.ts';
import type { Subjects } from './subjects.ts';

export interface Analysis {
  readonly events: Events;
  readonly frequencies: Frequencies;
  readonly subjects: Subjects;
  readonly relevance: Relevance;
}

export interface Choice {
  readonly event: number;
  /** The events that repeat it, on its node or on others. */
  readonly repeats: readonly number[];
}

/** The interest of each kind of event, to which its surprise is added. */
const INTEREST = {
  /** A node gains or loses leadership. */
  leadership: 1.1,
  /** A value that the check names is first stored, or a node omits a message that it usually sends. */
  turningPoint: 0.75,
  /** A lost message, a timeout, an error, a note, a restart or another change of phase. */
  trouble: 0.6,
  /** A change to a value that the check read or names. */
  evidence: 0.55,
  /** A node sends such a value from its own state. */
  source: 0.4,
  /** A node changes its state, or sends something other than it received. */
  routine: 0.2,
  /** A node passes a message on. */
  relay: 0.05,
} as const;

/** Events with a lower product of relevance and interest are not shown. */
const LEAST_SCORE = 0.13;
/** The factor on an event's score for each step that its chain of requests, or its type, already has. */
const DIMINISHING = 0.85;
const MOST_CHANGES = 3;

/** Rates a change from 0 for bookkeeping to 3. It is evidence from 1 on. */
function rate({ events, frequencies, subjects, relevance }: Analysis, event: number, change: StateChange): number {
  const bits = subjects.inChanges[event] === 0 ? 0 : subjects.inChange(change);
  const surprise = frequencies.surpriseOf(event, change);
  if (relevance.isRead(event, change)) return 2 + surprise;
  const isEvidence = (bits & ~subjects.keys) !== 0 || (bits !== 0 && subjects.isEntry(change));
  // Unrelated events routinely replace old values, as in a table of recent requests.
  const isCleanUp =
    isEvidence &&
    subjects.inValue(change.after) === 0 &&
    surprise < 0.4 &&
    subjects.inRow[event] === 0 &&
    events.kind(event) !== 'boot';
  if (isEvidence && !isCleanUp) return 1 + surprise;
  if (events.isOnClient(event)) return 0;
  if (bits !== 0 && subjects.inValue(change.path) !== 0) return Math.min(0.99, 0.3 + surprise);
  return frequencies.isCounter(event, change) ? 0 : Math.min(0.99, 0.1 + surprise);
}

/** Returns the changes that are worth showing, the most relevant first. */
export function notableChanges(analysis: Analysis, event: number): StateChange[] {
  const rated = analysis.events.changesOf(event).map((change) => ({
    change,
    rating: rate(analysis, event, change),
    name: JSON.stringify(change.path),
  }));
  rated.sort((a, b) => b.rating - a.rating || (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  const notable = rated.filter(({ rating }, i) => rating >= 0.55 || (i === 0 && rating > 0));
  const names = [...new Set(notable.map(({ name }) => name))].slice(0, MOST_CHANGES);
  return rated.filter(({ name }) => names.includes(name)).map(({ change }) => change);
}

const TROUBLE: ReadonlySet<string> = new Set(['drop', 'timeout', 'note', 'duplicate', 'boot', 'crash']);

function troubleOf(events: Events, event: number): number {
  let interest = 0;
  for (let row = event; row > 0; row = events.next[row] as number) {
    const kind = events.kind(row);
    const isError = kind === 'send' && events.label(row).endsWith(' error') && !events.label(event).endsWith(' error');
    if (events.isRoleChange(row)) {
      const phases = [events.label(row), events.phaseBefore(row) ?? ''];
      if (phases.some((phase) => phaseRank(phase) === 'leading')) return INTEREST.leadership;
      interest = INTEREST.trouble;
    } else if (isError || TROUBLE.has(kind)) interest = INTEREST.trouble;
  }
  return interest;
}

export interface Scope {
  /** Flags by row: the events that may be shown. */
  readonly eligible: Uint8Array;
  /** The time from which unusual events are nearby. */
  readonly since: Micros;
  /** The time after which they are only the system's return to normal. */
  readonly settledAt: Micros;
  /** Whether an unusual event is shown when it first occurs, and not when it last occurs. */
  readonly showsOnsets: boolean;
  /** The violating event, or 0. */
  readonly violation: number;
  /** The events that other steps describe. */
  readonly shown: ReadonlySet<number>;
}

interface Candidate {
  readonly event: number;
  readonly trouble: number;
  readonly surprise: number;
  /** Computed on first use. */
  interest: number | undefined;
  /** Its relevance if nothing else ties it to the violation. */
  readonly nearness: number;
  factor: number;
}

export class Selection {
  private readonly analysis: Analysis;
  private readonly scope: Scope;
  private readonly candidates: Candidate[] = [];
  /** The nodes of the events that the check used. */
  private readonly involved: ReadonlySet<string>;
  /** Whether the violation is about particular values, so that the troubles of other requests do not explain it. */
  private readonly hasOwnRequests: boolean;
  private readonly chosen: Choice[] = [];

  constructor(analysis: Analysis, scope: Scope) {
    this.analysis = analysis;
    this.scope = scope;
    const { events, relevance } = analysis;
    this.involved = new Set(relevance.anchors.map((row) => events.node(row)));
    this.hasOwnRequests = relevance.firstStores.size > 0 && relevance.anchors.length > 3;
    for (const event of events.all) {
      if (event > relevance.last) break;
      if (scope.eligible[event] === 1 && !scope.shown.has(event)) this.consider(event);
    }
  }

  choose(most: number): readonly Choice[] {
    while (this.chosen.length < most) {
      let best: Candidate | undefined;
      let bestScore = LEAST_SCORE;
      for (const candidate of this.candidates) {
        const score = this.score(candidate);
        if (score < bestScore || (score === bestScore && best !== undefined)) continue;
        best = candidate;
        bestScore = score;
      }
      if (best === undefined) break;
      this.take(best);
    }
    return this.chosen.toSorted((a, b) => a.event - b.event);
  }

  private consider(event: number): void {
    const { events, frequencies } = this.analysis;
    const kind = events.kind(event);
    // Faults have steps of their own, and the first boot changes nothing.
    if (kind === 'fault-begin' || kind === 'fault-end' || kind === 'restart' || kind === 'pause' || kind === 'resume')
      return;
    if (
      kind === 'hold' ||
      ((kind === 'crash' || kind === 'gone') && events.kind(events.cause(event)) === 'fault-begin')
    )
      return;
    if (kind === 'boot' && events.at(event) === 0) return;
    // A message is shown where it arrives or is lost, and a flow that only resumes has nothing to show.
    if (kind === 'send' && events.handler[event] === event) return;
    const surprise = frequencies.surprise(event);
    const trouble = troubleOf(events, event);
    const nearness = this.nearness(event, trouble > 0 ? 1 : surprise > 0.5 && !events.isOnClient(event) ? surprise : 0);
    this.candidates.push({ event, trouble, surprise, interest: undefined, nearness, factor: 1 });
  }

  private nearness(event: number, notability: number): number {
    const { events, frequencies } = this.analysis;
    const { since, settledAt, showsOnsets } = this.scope;
    if (notability === 0) return 0;
    const isInIncident = events.at(event) >= since && events.at(event) <= settledAt && !frequencies.isUsual(event);
    // The step of a crash implies that messages to the node are lost.
    const isImplied = events.kind(event) === 'drop' && events.trace.detail[event] !== 'loss';
    const nearness = TIE.nearby * notability * (isInIncident ? 1 : 0.25) * (isImplied ? 0.6 : 1);
    // A symptom of overload matters more the more often it occurs.
    if (showsOnsets) return nearness * (0.7 + Math.min(0.5, Math.log10(frequencies.patternCount(event)) / 4));
    const isOfOtherRequest = this.hasOwnRequests && events.kind(events.origin[event] as number) === 'invoke';
    const isInvolved = this.involved.has(events.node(event)) || this.involved.size === 0;
    return nearness * (isOfOtherRequest ? 0.4 : 1) * (isInvolved ? 1 : 0.7);
  }

  private interestOf({ event, trouble, surprise }: Candidate): number {
    const { events, subjects, relevance, frequencies } = this.analysis;
    const changes = events.changesOf(event);
    const best = changes.reduce((highest, change) => Math.max(highest, rate(this.analysis, event, change)), 0);
    const sends = events.rowsOf(event).filter((row) => events.kind(row) === 'send');
    const isSource = sends.some(
      (row) => ((subjects.inRow[row] as number) & ~subjects.keys & ~(subjects.inRow[event] as number)) !== 0,
    );
    const isOwn = (row: number): boolean => ![events.payload(event), '{}', 'null'].includes(events.payload(row));
    if (events.isOnClient(event) && trouble === 0 && best < 1) return INTEREST.relay;
    let interest: number = best > 0 || sends.some(isOwn) ? INTEREST.routine : INTEREST.relay;
    if (isSource) interest = INTEREST.source;
    if (best >= 1 && (relevance.of[event] as number) > TIE.shared + 0.01) interest = INTEREST.evidence;
    if (
      relevance.firstStores.has(event) ||
      ((relevance.of[event] as number) > TIE.shared + 0.01 && frequencies.omittedMessage(event) !== undefined)
    )
      interest = Math.max(interest, INTEREST.turningPoint);
    return Math.max(trouble, interest) + surprise * 0.6;
  }

  private score(candidate: Candidate): number {
    const tie = Math.max(this.analysis.relevance.of[candidate.event] as number, candidate.nearness) * candidate.factor;
    if (
      candidate.event === this.scope.violation &&
      !this.scope.showsOnsets &&
      candidate.factor > 0 &&
      this.analysis.events.changesOf(candidate.event).length > 0
    )
      return Infinity;
    return tie < LEAST_SCORE / 2 ? 0 : tie * (candidate.interest ??= this.interestOf(candidate));
  }

  private valuesOf(event: number): number {
    const { subjects, events } = this.analysis;
    let bits = subjects.inChanges[event] as number;
    for (let row = event; row > 0; row = events.next[row] as number) bits |= subjects.inRow[row] as number;
    return bits;
  }

  private take(best: Candidate): void {
    const { events, frequencies, relevance } = this.analysis;
    const isTied = ({ event }: Candidate): boolean =>
      !this.scope.showsOnsets && (relevance.of[event] as number) > TIE.shared + 0.01;
    const type = frequencies.typeOf[best.event];
    const pattern = frequencies.pattern(best.event);
    const values = this.valuesOf(best.event);
    const origin = events.origin[best.event];
    const alike = this.candidates.filter(
      (other) =>
        frequencies.typeOf[other.event] === type &&
        other.factor > 0 &&
        frequencies.pattern(other.event) === pattern &&
        (!isTied(best) || !isTied(other) || this.valuesOf(other.event) === values),
    );
    const earlier = this.chosen.find(
      ({ event }) => frequencies.pattern(event) === pattern && this.valuesOf(event) === values,
    );
    const isCopy = (other: number): boolean =>
      events.node(other) !== events.node(best.event) ||
      (events.payload(other) === events.payload(best.event) && events.kind(other) !== 'deliver');
    // The first repetition of a tied event can be the other side of a conflict, so it may get a step of its own.
    const folded = alike.filter(
      (other) =>
        other === best ||
        (isTied(best)
          ? isTied(other) && (earlier !== undefined || (events.origin[other.event] === origin && isCopy(other.event)))
          : !isTied(other) && events.at(other.event) >= Math.min(this.scope.since, events.at(best.event))),
    );
    for (const other of this.candidates) {
      if (events.origin[other.event] === origin) other.factor *= DIMINISHING;
      // What the same message did the first time is the other side of a violation.
      if (frequencies.typeOf[other.event] === type && this.valuesOf(other.event) === values)
        other.factor *= best.event === this.scope.violation ? 1 / DIMINISHING ** 3 : DIMINISHING ** 2;
    }
    const kind = events.kind(best.event);
    for (const other of this.candidates) {
      if (kind !== 'deliver' && events.kind(other.event) === kind && !isTied(other))
        other.factor *= DIMINISHING * DIMINISHING;
      // The step of the sender says that the message is lost.
      if (events.kind(other.event) === 'drop' && events.eventOf[events.sending(other.event)] === best.event)
        other.factor = 0;
    }
    for (const other of alike) if (!isTied(other)) other.factor = 0;
    for (const other of folded) other.factor = 0;
    const event = isTied(best) || !this.scope.showsOnsets ? best.event : (folded[0] as Candidate).event;
    const repeats = folded.map((other) => other.event).filter((other) => other !== event);
    this.chosen.push({ event, repeats });
    this.followBack(event, Math.max(relevance.of[event] as number, best.nearness));
  }

  /** Raises the events that caused this one, and those that wrote what it overwrites. */
  private followBack(event: number, tie: number): void {
    const { events, relevance, frequencies } = this.analysis;
    const writers = events
      .changesOf(event)
      .filter((change) => !change.isItem && change.before !== undefined && events.kind(event) !== 'boot')
      .filter(
        (change) =>
          relevance.isRead(event, change) ||
          (change.after === undefined && frequencies.surpriseOf(event, change) > 0.5),
      )
      .slice(0, 8)
      .map(({ path }) => relevance.lastWriter(events.node(event), path, event));
    for (const writer of writers) relevance.raise(writer, tie * INHERITED * INHERITED);
    relevance.raise(event, tie);
    for (let row = event; row > 0; row--) relevance.passOn(row);
  }
}
