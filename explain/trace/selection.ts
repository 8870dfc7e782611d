/**
 * Chooses the events that explain a violation. An event's score is its relevance times its interest. The best one is
 * chosen, its repetitions are folded into it, its own causes become more relevant, and events like it less so.
 */
import type { Micros } from '../../sim/base/time.ts';
import { causesOf } from './causes.ts';
import { keptLines } from './change-text.ts';
import { UNUSUAL } from './frequencies.ts';
import { INTEREST, interestOf, isDetail, notableChanges, troubleOf, type Analysis } from './interest.ts';
import { provenanceOf, reasonsOf } from './provenance.ts';
import { quorumAt } from './quorum.ts';
import { INHERITED, TIE } from './relevance.ts';
import { overlaps } from './writers.ts';

export interface Choice {
  readonly event: number;
  /** The events that repeat it, on its node or on others. */
  readonly repeats: readonly number[];
  /** The last line of its step. */
  readonly remark?: string;
}

export const alone = (event: number): Choice => ({ event, repeats: [] });

export interface Scope {
  /** Flags by row: the events that may be shown. */
  readonly eligible: Uint8Array;
  /** The period of the incident. Trouble before it and after it is not relevant by itself. */
  readonly since: Micros;
  readonly settledAt: Micros;
  /** Whether each kind of trouble is shown when it first occurs. */
  readonly showsOnsets: boolean;
  /** The rows at which the check saw its values. */
  readonly ends: readonly number[];
}

/** Events with a lower score are not shown. */
const LEAST_SCORE = 1.5;
/** The factor on a score for each similar step that is already chosen. */
const SIMILAR = 0.7;

/** These have steps of their own as faults, or show in the steps of their messages. */
const NOT_SHOWN: ReadonlySet<string> = new Set(['fault-begin', 'fault-end', 'restart', 'pause', 'resume', 'hold']);
/** The number of decisions that are always shown, and of the writes behind each. */
const MAX_DECISIONS = 2;
const MAX_REASONS = 2;

export function canShow({ events, losses, frequencies }: Analysis, event: number): boolean {
  const kind = events.kind(event);
  if (losses.faultOf(event)?.unneeded) return false;
  if (kind === 'crash' || kind === 'gone') return events.kind(events.cause(event)) !== 'fault-begin';
  // The first boot changes nothing, and a message without a known trigger is shown where it arrives.
  if (kind === 'boot') return events.at(event) > 0;
  if (NOT_SHOWN.has(kind)) return false;
  if (events.sentencesOf(event).length > 0) return true;
  if (events.isOfDesign(event))
    return (
      troubleOf(events, event) > 0 ||
      events.lostSends(event).length > 0 ||
      (kind === 'deliver' && frequencies.isLate(event))
    );
  return (
    (kind !== 'send' && kind !== 'duplicate') || events.handler[event] !== event || events.changesOf(event).length > 0
  );
}

export class Selection {
  private readonly analysis: Analysis;
  private readonly scope: Scope;
  /** By the events that are not yet chosen, folded or implied: their relevance if nothing ties them to the violation. */
  private readonly open = new Map<number, number>();
  private readonly interests = new Map<number, number>();
  private readonly promoted = new Set<number>();
  private readonly chosen: Choice[] = [];

  constructor(analysis: Analysis, scope: Scope) {
    this.analysis = analysis;
    this.scope = scope;
    for (const event of analysis.events.between(0, analysis.relevance.focus.last + 1))
      if (scope.eligible[event] === 1 && canShow(analysis, event)) this.open.set(event, this.nearness(event));
  }

  /** `required` are shown whatever their scores. */
  choose(required: readonly Choice[], most: number): readonly Choice[] {
    for (const choice of required) this.add(choice);
    // A cause need not change any state, so a few events are always chosen.
    const limit = Math.max(most, this.chosen.length + 2);
    this.followValues();
    while (this.chosen.length < limit) {
      const best = this.best();
      if (best === undefined) break;
      this.add(this.folded(best));
    }
    return this.chosen.toSorted((a, b) => a.event - b.event);
  }

  /** Takes the decisions on the way of the violation's values with their reasons, and promotes the other stops. */
  private followValues(): void {
    const { decisions, carriers } = provenanceOf(this.analysis, this.scope.ends);
    for (const event of carriers) this.promote(event, TIE.handling);
    for (const decision of [...decisions].slice(0, MAX_DECISIONS))
      for (const event of [decision, ...reasonsOf(this.analysis, decision).slice(0, MAX_REASONS)]) {
        this.analysis.relevance.raise(event, TIE.handling);
        if (!this.open.has(event)) continue;
        this.add(alone(event));
        for (const reply of quorumAt(this.analysis.events, event)?.replies ?? []) this.open.delete(reply);
      }
  }

  private promote(event: number, tie: number): void {
    this.analysis.relevance.raise(event, tie);
    if (!isDetail(this.analysis, event)) this.promoted.add(event);
  }

  private add(choice: Choice): void {
    const { events, relevance, losses } = this.analysis;
    const { event, repeats } = choice;
    if (this.chosen.some((one) => one.event === event)) return;
    this.chosen.push(choice);
    const tie = Math.max(relevance.of[event] as number, this.open.get(event) ?? 0);
    for (const one of [event, ...repeats]) this.open.delete(one);
    // The step of the sender says that a message is lost.
    for (const row of events.lostSends(event)) {
      const drop = events.fate[row] as number;
      for (const loss of (events.isOnSpeaker(event) && losses.groupOf(drop)) || [drop]) this.open.delete(loss);
    }
    if (events.kind(event) === 'drop' && events.isOfDesign(event))
      this.open.delete(events.eventOf[events.sending(event)] as number);
    if (this.scope.showsOnsets) return;
    relevance.raise(event, tie);
    for (const cause of causesOf(this.analysis, event)) this.promote(cause, tie * INHERITED);
    relevance.passBack();
  }

  private nearness(event: number): number {
    const { events, frequencies, relevance } = this.analysis;
    const { since, settledAt, showsOnsets } = this.scope;
    if (events.at(event) < since || events.at(event) > settledAt || (since === 0 && events.isStartUp(event))) return 0;
    if (events.changesRole(event) || events.hasRareSentence(event)) return TIE.shared;
    const trouble = troubleOf(events, event);
    if (frequencies.isUsual(event) || (trouble === 0 && frequencies.surprise(event) <= UNUSUAL)) return 0;
    // A symptom of overload matters more the more often it occurs.
    if (showsOnsets) return TIE.shared * Math.min(1, Math.log10(10 * frequencies.patternCount(event)) / 2);
    const isOfRequest = [event, events.originOf(event)].some((row) =>
      ['drop', 'timeout', 'invoke'].includes(events.kind(row)),
    );
    const isOfOtherValue = relevance.hasValues && trouble < INTEREST.decisive && isOfRequest;
    return isOfOtherValue ? TIE.shared / 2 : TIE.shared;
  }

  private valuesOf(event: number): number {
    const { subjects, events } = this.analysis;
    const sentences = events.sentencesOf(event);
    if (sentences.length > 0) return subjects.inValue(sentences);
    let bits = subjects.inChanges[event] as number;
    for (let row = event; row > 0; row = events.next[row] as number) bits |= subjects.inRow[row] as number;
    return bits;
  }

  private isTied(event: number): boolean {
    return !this.scope.showsOnsets && this.analysis.relevance.isTied(event);
  }

  private best(): number | undefined {
    const { relevance } = this.analysis;
    let best: number | undefined;
    // A violation always gets a step before it, if there is any event to show.
    let highest = this.chosen.length === 0 ? 0 : LEAST_SCORE;
    for (const [event, nearness] of this.open) {
      // The first slow request mostly takes the usual way.
      const tie = Math.max((relevance.of[event] as number) / (this.scope.showsOnsets ? 4 : 1), nearness);
      if (tie === 0) continue;
      const interest =
        this.interests.getOrInsertComputed(event, () => interestOf(this.analysis, event)) +
        (this.promoted.has(event) ? INTEREST.decisive : 0);
      const base = tie * interest;
      const score = base > highest ? base * this.novelty(event) : 0;
      if (score <= highest) continue;
      best = event;
      highest = score;
    }
    return best;
  }

  /** The second event of a type can be the other side of a conflict, but further ones add less. */
  private novelty(event: number): number {
    const { events, frequencies } = this.analysis;
    const shown = this.chosen.map((choice) => choice.event);
    const values = this.valuesOf(event);
    const alike = shown.filter(
      (other) => frequencies.typeOf[other] === frequencies.typeOf[event] && this.valuesOf(other) === values,
    );
    const related = shown.filter(
      (other) =>
        events.eventOf[events.sending(other)] === event ||
        (this.scope.showsOnsets && events.origin[other] === events.origin[event]),
    );
    return SIMILAR ** (Math.max(0, alike.length - Number(this.isTied(event))) + related.length);
  }

  private folded(best: number): Choice {
    const { events, relevance, losses } = this.analysis;
    const group = this.scope.showsOnsets && events.kind(best) !== 'drop' ? undefined : losses.groupOf(best);
    const all = group?.filter((loss) => loss <= relevance.focus.last) ?? this.repetitions(best);
    const event = this.scope.showsOnsets || (group !== undefined && !this.isTied(best)) ? (all[0] as number) : best;
    return { event, repeats: all.filter((other) => other !== event) };
  }

  /** Returns the event and those that its step stands for, in order. A count must be true of all that the step says. */
  private repetitions(event: number): number[] {
    const { events, frequencies, relevance } = this.analysis;
    // A restart belongs after its own crash.
    if (events.kind(event) === 'boot' && !this.scope.showsOnsets) return [event];
    const isTied = this.isTied(event);
    const shown = events.isOfDesign(event) ? [] : notableChanges(this.analysis, event).slice(0, isTied ? 3 : 1);
    const isLate = (row: number): boolean => frequencies.isLate(events.fate[row] as number);
    const outlineOf = (one: number): string =>
      [events.outline(one), events.rowsOf(one).some(isLate), ...keptLines(this.analysis, one)].join();
    const outline = outlineOf(event);
    const isSame = (other: number): boolean =>
      frequencies.pattern(other) === frequencies.pattern(event) && this.valuesOf(other) === this.valuesOf(event);
    // The first repetition of an effect can be the other side of a conflict, so it may get a step of its own.
    const isRepeated = this.chosen.some((other) => isSame(other.event));
    const isCopy = (other: number): boolean =>
      events.origin[other] === events.origin[event] &&
      (events.node(other) === events.node(event)
        ? events.kind(event) === 'timeout'
        : !relevance.focus.named.has(events.node(other)));
    const canFold = (other: number): boolean =>
      isTied
        ? (isRepeated || isCopy(other)) &&
          !relevance.readWriters.has(other) &&
          shown.every(({ path }) => events.changesOf(other).some((change) => overlaps(change.path, path)))
        : events.at(other) >= this.scope.since;
    return frequencies
      .eventsOfType(event)
      .filter(
        (other) =>
          other === event ||
          (this.open.has(other) &&
            this.isTied(other) === isTied &&
            isSame(other) &&
            canFold(other) &&
            outlineOf(other) === outline &&
            frequencies.changesAlike(other, event, shown) &&
            (events.isOfDesign(event) || !events.isCustom(event) || !frequencies.areOpposite(event, other))),
      );
  }
}
