/**
 * Chooses the events that explain a violation. An event's score is its relevance times its interest. The best one is
 * chosen, its repetitions are folded into it, its own causes become more relevant, and events like it less so.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { UNUSUAL } from './frequencies.ts';
import { interestOf, notableChanges, troubleOf, type Analysis } from './interest.ts';
import { provenanceOf, reasonsOf } from './provenance.ts';
import { quorumAt } from './quorum.ts';
import { INHERITED, TIE } from './relevance.ts';
import { overlaps } from './writers.ts';

export interface Choice {
  readonly event: number;
  /** The events that repeat it, on its node or on others. */
  readonly repeats: readonly number[];
}

export interface Scope {
  /** Flags by row: the events that may be shown. */
  readonly eligible: Uint8Array;
  /** The period of the incident. Before it and after it, unusual events are less relevant. */
  readonly since: Micros;
  readonly settledAt: Micros;
  /** Whether each kind of trouble is shown when it first occurs. */
  readonly showsOnsets: boolean;
  /** Whether the check is about the state of nodes, which the troubles of clients do not explain. */
  readonly isAboutState: boolean;
  /** The violating event, or 0. */
  readonly violation: number;
  /** The nodes that the witness names. */
  readonly named: ReadonlySet<string>;
  /** The rows at which the check saw its values. */
  readonly ends: readonly number[];
  /** The point of no return, if one was found. */
  readonly decisiveAt: Micros | undefined;
}

/** Events with a lower score are not shown. */
const LEAST_SCORE = 0.13;
/** The factors on a score. */
const FACTOR = {
  /** For each step of the same chain of requests, or of the same type. */
  sameChain: 0.85,
  /** For each step of the same type with the same values, or with the same kind of trouble. */
  sameType: 0.72,
  /** What the violating message did the first time is the other side of the conflict, and so is a second effect. */
  contrast: 1.6,
  /** The event is on a node that the witness names. */
  namedNode: 1.4,
  /** The event is on a node that has nothing to do with the violation, or a fault implies it. */
  remote: 0.65,
  /** The event is about another request, or is outside the incident. */
  unrelated: 0.22,
} as const;

/** These have steps of their own as faults, or show in the steps of their messages. */
const NOT_SHOWN: ReadonlySet<string> = new Set(['fault-begin', 'fault-end', 'restart', 'pause', 'resume', 'hold']);
const MOST_OVERWRITTEN = 8;
/** The number of decisions that are always shown, and of the writes behind each. */
const MOST_DECISIONS = 2;
const MOST_REASONS = 2;

interface Candidate {
  readonly event: number;
  readonly interest: number;
  /** Its relevance if nothing else ties it to the violation. */
  readonly nearness: number;
  /** The bits of the subjects that it has. */
  readonly values: number;
}

export class Selection {
  private readonly analysis: Analysis;
  private readonly scope: Scope;
  private readonly candidates = new Map<number, Candidate>();
  /** Flags by row: the events that are not yet chosen, folded or implied. */
  private readonly open: Uint8Array;
  /** The nodes of the events that the check used. */
  private readonly involved: ReadonlySet<string>;
  /** The last note of another node about each of them, such as the result of a health check. */
  private readonly lastNotes: ReadonlySet<number>;
  private readonly chosen: (Choice & Candidate & { readonly twin: number })[] = [];

  constructor(analysis: Analysis, scope: Scope) {
    const { events, relevance } = analysis;
    this.analysis = analysis;
    this.scope = scope;
    this.open = scope.eligible;
    this.involved = new Set(relevance.anchors.map((row) => events.node(row)));
    const notes = new Map<string, number>();
    for (const { row, node, label } of events.reader.of('note'))
      for (const word of row <= relevance.last ? label.split(/[\s,:;']+/) : [])
        if (word !== node && this.involved.has(word)) notes.set(word, events.eventOf[row] as number);
    this.lastNotes = new Set(notes.values());
    for (const event of events.all) {
      if (event > relevance.last || !this.canShow(event)) this.open[event] = 0;
      else if (this.open[event] === 1) this.consider(event, this.nearness(event));
    }
  }

  choose(most: number): readonly Choice[] {
    const { events } = this.analysis;
    const violation = this.candidates.get(this.scope.violation);
    if (violation && !this.scope.showsOnsets && events.changesOf(violation.event).length > 0) this.take(violation);
    this.followValues();
    while (this.chosen.length < most) {
      const best = this.best();
      if (best === undefined) break;
      this.take(best);
    }
    this.addPointOfNoReturn();
    return this.chosen.toSorted((a, b) => a.event - b.event);
  }

  /** Takes the decisions on the way of the violation's values with their reasons, and raises the other stops. */
  private followValues(): void {
    const { relevance } = this.analysis;
    const { decisions, carriers } = provenanceOf(this.analysis, this.scope.ends);
    for (const event of carriers) {
      relevance.raise(event, TIE.direct);
      relevance.turningPoints.add(event);
      if (this.open[event] === 1) this.consider(event, 0);
    }
    for (const decision of [...decisions].slice(0, MOST_DECISIONS))
      for (const event of [decision, ...reasonsOf(this.analysis, decision).slice(0, MOST_REASONS)]) {
        relevance.raise(event, TIE.handling);
        this.add(event);
      }
  }

  /** Other futures can move that point a little, so the nearest changes before and after it in its chain are shown too. */
  private addPointOfNoReturn(): void {
    const { events } = this.analysis;
    const now = events.all.filter((event) => events.at(event) === this.scope.decisiveAt);
    if (now.some((event) => events.kind(event) === 'fault-begin')) return;
    const decisive = now.find((event) => this.canShow(event) && events.kind(event) !== 'drop');
    if (decisive === undefined) return;
    const chain = events.all.filter(
      (event) =>
        events.origin[event] === events.origin[decisive] &&
        event <= this.analysis.relevance.last &&
        this.canShow(event) &&
        notableChanges(this.analysis, event).length > 0,
    );
    this.add(decisive);
    for (const event of [chain.findLast((one) => one < decisive), chain.find((one) => one > decisive)])
      if (event !== undefined && !this.chosen.some(({ repeats }) => repeats.includes(event))) this.add(event);
  }

  /** Gives an event a step of its own, whatever its score. */
  private add(event: number): void {
    if (this.chosen.some((one) => one.event === event)) return;
    this.open[event] = 0;
    this.chosen.push({ event, interest: 0, nearness: 0, values: this.valuesOf(event), twin: 0, repeats: [] });
    for (const reply of quorumAt(this.analysis.events, event)?.replies ?? []) this.open[reply] = 0;
  }

  private canShow(event: number): boolean {
    const { events } = this.analysis;
    const kind = events.kind(event);
    if (this.analysis.losses.faultOf(event)?.unneeded) return false;
    if (kind === 'crash' || kind === 'gone') return events.kind(events.cause(event)) !== 'fault-begin';
    if (this.scope.showsOnsets && events.at(event) < this.scope.since && !events.changesRole(event)) return false;
    // The first boot changes nothing, and a message without a known trigger is shown where it arrives.
    if (kind === 'boot') return events.at(event) > 0;
    return kind === 'send' || kind === 'duplicate' ? events.handler[event] !== event : !NOT_SHOWN.has(kind);
  }

  private consider(event: number, nearness: number): void {
    if (Math.max(this.analysis.relevance.of[event] as number, nearness) < LEAST_SCORE) return;
    const interest = interestOf(this.analysis, event);
    this.candidates.set(event, { event, interest, nearness, values: this.valuesOf(event) });
  }

  private nearness(event: number): number {
    const { events, frequencies, relevance } = this.analysis;
    const { since, settledAt, showsOnsets, named } = this.scope;
    const surprise = events.isOnClient(event) ? 0 : frequencies.surprise(event);
    let nearness = TIE.nearby * (troubleOf(this.analysis, event) > 0 ? 1 : surprise > UNUSUAL ? surprise : 0);
    if (nearness === 0) return 0;
    const kind = events.kind(event);
    if (
      events.at(event) < since ||
      events.at(event) > settledAt ||
      (frequencies.isUsual(event) && !events.changesRole(event))
    )
      nearness *= FACTOR.unrelated;
    if (kind === 'drop' && events.trace.detail[event] !== 'loss') nearness *= FACTOR.remote;
    // A symptom of overload matters more the more often it occurs, up to a thousand times.
    if (showsOnsets) return nearness * Math.min(1.3, 0.7 + Math.log10(frequencies.patternCount(event)) / 5);
    if (this.lastNotes.has(event)) return nearness * FACTOR.namedNode;
    const isOfRequest =
      kind === 'drop' ||
      kind === 'timeout' ||
      events.errorOf(event) !== undefined ||
      events.kind(events.origin[event] as number) === 'invoke';
    if (relevance.hasValues && isOfRequest && !events.changesRole(event)) nearness *= FACTOR.unrelated;
    if (!events.changesRole(event) && kind !== 'boot') nearness *= relevance.recency(event);
    if (named.has(events.node(event))) return nearness * FACTOR.namedNode;
    return this.involved.size === 0 || this.involved.has(events.node(event)) ? nearness : nearness * FACTOR.remote;
  }

  private valuesOf(event: number): number {
    const { subjects, events } = this.analysis;
    let bits = subjects.inChanges[event] as number;
    for (let row = event; row > 0; row = events.next[row] as number) bits |= subjects.inRow[row] as number;
    return bits;
  }

  private isTied(event: number): boolean {
    return !this.scope.showsOnsets && this.analysis.relevance.isTied(event);
  }

  private best(): Candidate | undefined {
    let best: Candidate | undefined;
    // A violation always gets a step before it, if there is any event to show.
    let highest = this.chosen.length === 0 ? 0 : LEAST_SCORE;
    for (const candidate of this.candidates.values()) {
      const { event, nearness, interest } = candidate;
      const base = Math.max(this.analysis.relevance.of[event] as number, nearness) * interest;
      if (this.open[event] === 0 || base * FACTOR.contrast <= highest) continue;
      const score = base * this.factor(candidate);
      if (score <= highest) continue;
      best = candidate;
      highest = score;
    }
    return best;
  }

  private factor({ event, values, nearness }: Candidate): number {
    const { events, frequencies, relevance } = this.analysis;
    const kind = events.kind(event);
    const isOfClient = events.isOnClient(event) && kind !== 'deliver';
    let factor = this.scope.isAboutState && isOfClient ? FACTOR.unrelated : 1;
    // The first slow request mostly takes the usual way.
    if (this.scope.showsOnsets && nearness === 0) factor *= FACTOR.unrelated;
    const error = events.errorOf(event);
    let isContrast = false;
    for (const other of this.chosen) {
      if (events.origin[other.event] === events.origin[event]) factor *= FACTOR.sameChain;
      if (frequencies.typeOf[other.event] === frequencies.typeOf[event] && other.values === values) {
        if (other.event === this.scope.violation || other.twin === event) isContrast = true;
        else factor *= FACTOR.sameType;
      } else if (frequencies.typeOf[other.event] === frequencies.typeOf[event] && !relevance.readWriters.has(event))
        factor *= FACTOR.sameChain;
      const isSameTrouble =
        (kind !== 'deliver' && events.kind(other.event) === kind) ||
        (error !== undefined && events.errorOf(other.event) === error);
      if (isSameTrouble && !this.isTied(event)) factor *= FACTOR.sameType;
    }
    return isContrast ? factor * FACTOR.contrast : factor;
  }

  /**
   * Returns the other side of a conflict over what this event stores, or 0. That is the only other event that stores the
   * same values in the same way, or else the nearest that does so for another sender.
   */
  private twinOf(event: number): number {
    const { events, frequencies, subjects } = this.analysis;
    const stored = subjects.inChanges[event];
    if (stored === 0 || !this.isTied(event)) return 0;
    const isTwin = (other: number): boolean =>
      other !== event &&
      subjects.inChanges[other] === stored &&
      events.node(other) === events.node(event) &&
      this.isTied(other);
    const twins = frequencies.eventsOfType(event).filter(isTwin);
    if (twins.length === 1) return twins[0] as number;
    const rivals = twins.filter(
      (other) => events.peer(other) !== events.peer(event) && events.origin[other] !== events.origin[event],
    );
    return rivals.toSorted((a, b) => Math.abs(a - event) - Math.abs(b - event))[0] ?? 0;
  }

  private take(best: Candidate): void {
    const { events, relevance } = this.analysis;
    const losses =
      this.scope.showsOnsets && events.kind(best.event) !== 'drop'
        ? undefined
        : this.analysis.losses.groupOf(best.event);
    const folded = losses?.filter((loss) => loss <= relevance.last) ?? this.repetitions(best);
    const event =
      this.scope.showsOnsets || (losses !== undefined && !this.isTied(best.event)) ? (folded[0] as number) : best.event;
    for (const other of folded) {
      this.open[other] = 0;
      // A timer that only sends a message adds nothing to the step in which that is lost.
      const sender = events.eventOf[events.sending(other)] as number;
      if (
        events.kind(other) === 'drop' &&
        events.kind(sender) === 'timer' &&
        notableChanges(this.analysis, sender).length === 0
      )
        this.open[sender] = 0;
    }
    // The step of the sender says that a message is lost.
    for (const row of events.rowsOf(event))
      if (events.kind(events.fate[row] as number) === 'drop') this.open[events.fate[row] as number] = 0;
    const isTwin = this.chosen.some(({ twin }) => twin === event);
    this.chosen.push({
      ...best,
      event,
      twin: isTwin ? 0 : this.twinOf(event),
      repeats: folded.filter((other) => other !== event),
    });
    this.followBack(event, Math.max(relevance.of[event] as number, best.nearness));
  }

  /** Returns the event and those that its step stands for, in order. */
  private repetitions({ event, values }: Candidate): number[] {
    const { events, frequencies, relevance } = this.analysis;
    const pattern = frequencies.pattern(event);
    const isSame = (other: number): boolean =>
      frequencies.pattern(other) === pattern && this.valuesOf(other) === values;
    // A count must be true of everything that the step says.
    const shown = notableChanges(this.analysis, event).slice(0, this.isTied(event) ? 3 : 1);
    const outline = events.outline(event);
    const hasSamePaths = (other: number): boolean =>
      shown.every(({ path }) => events.changesOf(other).some((change) => overlaps(change.path, path)));
    const isRead = (one: number): boolean => events.changesOf(one).some((change) => relevance.isRead(one, change));
    const alike = frequencies
      .eventsOfType(event)
      .filter(
        (other) =>
          other === event ||
          (this.open[other] === 1 &&
            isSame(other) &&
            events.outline(other) === outline &&
            (!this.isTied(event) || hasSamePaths(other)) &&
            frequencies.changesAlike(other, event, shown) &&
            (shown.length === 0 || isRead(other) === isRead(event))),
      );
    if (!this.isTied(event)) {
      // An event of the incident does not stand for earlier ones, nor the reverse.
      const isEarly = (other: number): boolean => events.at(other) < this.scope.since;
      const untied = alike.filter((other) => !this.isTied(other));
      for (const other of untied) if (isEarly(other)) this.open[other] = 0;
      return untied.filter((other) => isEarly(other) === isEarly(event));
    }
    // The first repetition of an effect can be the other side of a conflict, so it may get a step of its own.
    const isRepeated = !relevance.readWriters.has(event) && this.chosen.some((other) => isSame(other.event));
    const isFailedAttempt = events.kind(event) === 'drop' || events.kind(event) === 'timeout';
    const areRivals = (other: number): boolean =>
      this.scope.isAboutState && [other, event].every((one) => this.scope.named.has(events.node(one)));
    const isCopy = (other: number): boolean =>
      isFailedAttempt
        ? !relevance.hasValues || events.origin[other] === events.origin[event]
        : events.origin[other] === events.origin[event] &&
          events.node(other) !== events.node(event) &&
          !areRivals(other);
    return alike.filter(
      (other) =>
        other === event || (this.isTied(other) && ((isRepeated && !relevance.readWriters.has(other)) || isCopy(other))),
    );
  }

  /** Returns the time from which earlier changes to an entry belong to the same incident as this event. */
  private recently(event: number): Micros {
    const { events } = this.analysis;
    return events.at(events.origin[event] as number);
  }

  /** Raises the events that caused this one, and those that wrote what it consumes or what the check read. */
  private followBack(event: number, tie: number): void {
    const { events, relevance, frequencies } = this.analysis;
    const isConsumed = (change: StateChange): boolean =>
      !change.isItem &&
      change.before !== undefined &&
      change.after === undefined &&
      frequencies.surpriseOf(event, change) > UNUSUAL;
    const consumed = events.kind(event) === 'boot' ? [] : events.changesOf(event).filter(isConsumed);
    for (const { path } of consumed.slice(0, MOST_OVERWRITTEN))
      relevance.raise(relevance.writers.last(events.node(event), path, event), tie * INHERITED * INHERITED);
    // The earlier changes to what the check read are its history. One is enough, because each has a predecessor.
    const read =
      event === this.scope.violation && !events.isResponse(event)
        ? events.changesOf(event).filter((change) => relevance.isRead(event, change))
        : [];
    for (const { path } of read)
      relevance.raise(relevance.writers.last(events.node(event), path, event), tie * INHERITED * INHERITED);
    if (this.isTied(event) && (event === this.scope.violation || frequencies.surprise(event) > UNUSUAL))
      relevance.raiseSources(
        event,
        tie * INHERITED,
        relevance.writers.ofEntries(event).filter((writer) => events.at(writer) >= this.recently(event)),
      );
    // A node recovers what it wrote last.
    const written = events.kind(event) === 'boot' && events.isCustom(event) ? events.lastWriteBefore(event) : 0;
    if (written > 0) relevance.turningPoints.add(written);
    relevance.raise(written, tie);
    relevance.raise(event, tie);
    for (const raised of relevance.passBack())
      if (events.eventOf[raised] === raised && this.open[raised] === 1)
        this.consider(raised, this.candidates.get(raised)?.nearness ?? 0);
  }
}
