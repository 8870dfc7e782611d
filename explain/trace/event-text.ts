/** Describes an event in the system's own words: its trigger, its changes to the state, and what it sent. */
import { truncate } from '../../sim/base/text.ts';
import { errorName } from '../base/error-names.ts';
import { untabbed } from '../base/printable.ts';
import { possessive } from '../base/possessive.ts';
import { counted, grouped, instant, length, window } from '../base/quantity.ts';
import { isPeerDecision } from '../facts/peer-decisions.ts';
import { changeLines, keptLines, valueText } from './change-text.ts';
import type { Draft } from './context.ts';
import { INTEREST, TROUBLE, troubleOf, type Analysis } from './interest.ts';
import { NODE_IS_DOWN } from './losses.ts';
import { quorumAt, type Quorum } from './quorum.ts';
import { TIE } from './relevance.ts';
import type { Choice } from './selection.ts';

/** The widths of values, in characters. */
const LINE_WIDTH = 96;
const PAYLOAD_WIDTH = 64;
const VALUE_WIDTH = 48;
const LONGEST_PAYLOAD = 4_000;
const MAX_REPLIES = 5;
const MAX_SENTENCES = 2;
const MAX_WRITES = 2;
const MAX_MESSAGES = 2;
/** Events within this many µs need no times of their own. */
const AT_ONCE = 10_000;
const MAX_NAMES = 3;

export const listed = (names: readonly string[]): string =>
  names.length > MAX_NAMES + 1
    ? `${names.slice(0, MAX_NAMES).join(', ')} and ${names.length - MAX_NAMES} more`
    : names.join(', ');

const withLines = (text: string, changes: readonly string[]): Pick<Draft, 'text' | 'changes'> => ({
  text,
  ...(changes.length > 0 && { changes }),
});

export class EventText {
  private readonly analysis: Analysis;
  /** The events that have steps. */
  private readonly shown: ReadonlySet<number>;

  constructor(analysis: Analysis, shown: ReadonlySet<number>) {
    this.analysis = analysis;
    this.shown = shown;
  }

  of(choice: Choice): Pick<Draft, 'text' | 'changes' | 'payload'> {
    const { event } = choice;
    const { events } = this.analysis;
    const payload = events.kind(event) === 'send' ? '' : (events.payload(event) ?? '');
    const hasWords = this.hasWords(event);
    return {
      ...(hasWords ? this.inWords(choice) : this.withData(choice)),
      ...((hasWords ? !['', '{}', 'null'].includes(payload) : payload.length > VALUE_WIDTH) && {
        payload: truncate(payload, LONGEST_PAYLOAD),
      }),
    };
  }

  private hasWords(event: number): boolean {
    const { events } = this.analysis;
    return events.isOfDesign(event) || events.sentencesOf(event).length > 0;
  }

  private withData(choice: Choice): Pick<Draft, 'text' | 'changes'> {
    const { event, repeats } = choice;
    const { events } = this.analysis;
    const acts = events.next[event] !== 0 || events.changesOf(event).length > 0;
    // A late message that is no response matters by itself.
    const isAlone = this.analysis.frequencies.isLate(event) && !events.isResponse(event);
    const quorum = acts && repeats.length === 0 && !isAlone ? quorumAt(events, event) : undefined;
    const lines = [
      // It is the reason for its step, and the HTML report shows only the first lines.
      ...keptLines(this.analysis, event),
      ...this.replies(quorum),
      ...this.notes(event),
      ...changeLines(this.analysis, event),
    ];
    const effects = this.effects(event, lines.length === 0);
    const trigger =
      quorum === undefined || quorum.replies.length === 1 ? this.trigger(event) : this.gathering(event, quorum);
    const below = [...lines, ...effects];
    const isBare = trigger === events.node(event);
    const fits = isBare || (lines.length === 0 && trigger.length + (effects[0]?.length ?? 0) <= LINE_WIDTH);
    const effect = this.phases(event)[0] ?? (fits ? below.shift() : undefined);
    // After a colon, a new write would read as the one that the fsync has made durable.
    const link = events.kind(event) === 'sync' ? `, and ${events.node(event)} then` : ':';
    const text = effect === undefined ? trigger : `${trigger}${isBare && effect !== lines[0] ? '' : link} ${effect}`;
    return withLines(text, [...below, ...this.folded(choice)]);
  }

  /** Describes an event without states and payloads, by what its model says. */
  private inWords(choice: Choice): Pick<Draft, 'text' | 'changes'> {
    const { event } = choice;
    const { events } = this.analysis;
    const sends = events.rowsOf(event).filter((row) => events.kind(row) === 'send');
    const errors = sends
      .filter((row) => events.isError(row) && events.kind(event) !== 'drop')
      .map((row) => `fails the ${this.failure(row)}`);
    const sentences = this.sentences(event);
    // A model's sentence says more than the name of its next phase, unless that is a change of leader.
    const isSaid = sentences.length > 0 && events.isOfDesign(event) && troubleOf(events, event) < INTEREST.decisive;
    const own = [...sentences, ...(isSaid ? [] : this.phases(event))];
    const showsNotes = own.length === 0 || events.rowsOf(event).some((row) => isPeerDecision(events, row));
    const notes = showsNotes ? this.notes(event) : [];
    const [first, ...others] = [...notes, ...(own.length > 0 ? own : errors.slice(0, 1))];
    const lost = events.lostSends(event);
    const targets = listed([...new Set(lost.map((row) => events.peer(row)))]);
    const isTrouble = first === undefined || TROUBLE.has(events.kind(event));
    if (first === undefined && !TROUBLE.has(events.kind(event)) && lost[0] !== undefined)
      return withLines(
        `${possessive(events.node(event))} ${events.messageName(lost[0])} to ${targets} is lost`,
        this.folded(choice),
      );
    const changes = [
      ...(isTrouble && first !== undefined ? [first] : []),
      ...others,
      ...(lost[0] === undefined ? [] : [`its ${events.messageName(lost[0])} to ${targets} is lost`]),
      ...this.folded(choice),
    ];
    const text = isTrouble
      ? this.trigger(event)
      : `${events.node(event)}${first.startsWith('“') ? ':' : ''} ${first}${this.lateness(event)}`;
    return withLines(text, changes);
  }

  private failure(send: number): string {
    const { events } = this.analysis;
    const request = events.handler[send] as number;
    const name = events.peer(request) === events.peer(send) ? events.messageName(request) : 'request';
    return `${name} from ${events.peer(send)} (${errorName(events.errorCode(send) ?? 'error')})`;
  }

  /** Of the sentences of a batch, returns those that are about the violation. */
  private sentences(event: number): string[] {
    const { events, subjects } = this.analysis;
    const all = [...new Set(events.sentencesOf(event))];
    const best = all.reduce((most, sentence) => Math.max(most, subjects.rankOf(sentence)), 0);
    return all.filter((sentence) => subjects.rankOf(sentence) === best).slice(0, MAX_SENTENCES);
  }

  private lateness(event: number): string {
    const { events, frequencies } = this.analysis;
    if (events.kind(event) !== 'deliver' || !frequencies.isLate(event)) return '';
    return ` (${events.peer(event)} sent the message ${length(events.at(event) - events.at(events.sending(event)))} earlier)`;
  }

  private folded({ event, repeats, remark }: Choice): string[] {
    if (repeats.length === 0) return remark === undefined ? [] : [remark];
    if (remark !== undefined)
      return [`${remark}: ${this.repetitions(event, repeats)}${this.variation(event, repeats)}`];
    return this.analysis.losses.groupOf(event)?.includes(repeats[0] as number)
      ? this.otherLosses(event, repeats)
      : [this.repetitions(event, repeats) + this.variation(event, repeats)];
  }

  /** Lists what the event did apart from changing the state. */
  private effects(event: number, isOnlyEffect: boolean): string[] {
    const { events, frequencies } = this.analysis;
    const isIgnored =
      events.kind(event) === 'deliver' &&
      !events.isResponse(event) &&
      !events.isContinued(event) &&
      events.changesOf(event).length === 0 &&
      frequencies.usuallyChangesState(event);
    const unchanged = events.isPartlyHidden(event) ? 'no change of its state is recorded' : 'its state does not change';
    return [isIgnored ? unchanged : undefined, ...this.writes(event), ...this.messages(event, isOnlyEffect)].filter(
      (effect) => effect !== undefined,
    );
  }

  private gathering(event: number, { replies, repeated, isDivided }: Quorum): string {
    const { events } = this.analysis;
    const remark = (row: number): string =>
      events.isDuplicate(row) ? ' again (a duplicate)' : repeated.includes(row) ? ' again' : '';
    const senders = replies.map((row) => events.peer(row) + remark(row));
    return `${events.node(event)} has ${this.message(event, isDivided ? 0 : VALUE_WIDTH)} from ${listed(senders)}`;
  }

  private replies(quorum: Quorum | undefined): string[] {
    if (quorum === undefined) return [];
    const { events } = this.analysis;
    const { replies, winner, silent, isDivided } = quorum;
    const groups = isDivided ? [...Map.groupBy(replies, (row) => events.payload(row)).values()] : [];
    const lines = groups
      .filter((rows, i) => i < MAX_REPLIES || rows[0] === winner)
      .map(
        (rows) =>
          `from ${listed(rows.map((row) => events.peer(row)))}: ${this.payload(rows[0] as number, PAYLOAD_WIDTH)}${rows[0] === winner ? ' (chosen)' : ''}`,
      );
    return silent.length === 0 ? lines : [...lines, `no reply yet from ${listed(silent)}`];
  }

  private otherLosses(event: number, repeats: readonly number[]): string[] {
    const { events, losses } = this.analysis;
    const all = [event, ...repeats].toSorted((a, b) => a - b);
    const drops = all.filter((row) => events.kind(row) === 'drop');
    if (drops.length === 0) return [`${counted(all.length, 'timeout')} during ${losses.faultOf(event)?.id}`];
    const names = listed([...new Set(drops.map((row) => `\`${events.label(row)}\``))]);
    const timeouts = all.length === drops.length ? '' : `, with ${counted(all.length - drops.length, 'timeout')}`;
    return [
      `${counted(drops.length, 'message')} lost during ${losses.faultOf(event)?.id}${events.isOfDesign(event) ? '' : ` (${names})`}${timeouts}`,
    ];
  }

  /** Names the sender, and says whether the node has had this message, or one with the same values, before. */
  private sender(event: number): string {
    const { events, subjects } = this.analysis;
    const from = `from ${events.peer(event)}`;
    if (events.isDuplicate(event)) return `again (a duplicate) ${from}`;
    const hasValues = ((subjects.inRow[event] as number) & ~subjects.keys) !== 0;
    const isSame = (other: number): boolean =>
      other < event &&
      !events.isResponse(event) &&
      events.kind(other) === 'deliver' &&
      events.node(other) === events.node(event) &&
      events.label(other) === events.label(event);
    const earlier = [...this.shown].filter(isSame);
    // A new request can equal an earlier one, unless it has a value of the violation, such as an id.
    if (
      hasValues &&
      earlier.some(
        (other) => events.peer(other) === events.peer(event) && events.payload(other) === events.payload(event),
      )
    )
      return `again ${from}`;
    const rival = earlier.find(
      (other) =>
        hasValues && subjects.inRow[other] === subjects.inRow[event] && events.peer(other) !== events.peer(event),
    );
    return rival === undefined ? from : `${from}, after one from ${events.peer(rival)}`;
  }

  private payload(row: number, width: number): string {
    const { events } = this.analysis;
    return valueText(this.analysis, events.sending(row) || row, events.data(row), width);
  }

  /** Returns the name of a message with its payload: `` `put` {key: x} ``. */
  private message(row: number, width = PAYLOAD_WIDTH): string {
    const { events } = this.analysis;
    if (events.isOfDesign(row))
      return `the ${events.messageName(row)}${events.isError(row) ? ` (${errorName(events.errorCode(row) ?? 'error')})` : ''}`;
    const [, name, outcome] = /^(.*?)(?: (reply|error))?$/s.exec(events.label(row)) as string[];
    const payload = events.data(row);
    if (outcome === 'error') {
      const { code, message } = (payload ?? {}) as { readonly code?: string; readonly message?: string };
      return `${code === 'error' ? 'an error' : `the error ${errorName(code ?? '')}`} for \`${name}\`${!message || message === code || code === 'timeout' || width === 0 ? '' : ` (${message.slice(0, PAYLOAD_WIDTH)})`}`;
    }
    const text = payload === null || width === 0 ? '{}' : this.payload(row, width);
    const body = text === '{}' ? '' : ` ${text}`;
    return outcome === 'reply' ? `the \`${name}\` reply${body}` : `\`${name}\`${body}`;
  }

  private trigger(event: number): string {
    const { events, frequencies } = this.analysis;
    const node = events.node(event);
    const peer = events.peer(event);
    const label = events.label(event);
    const since = (row: number): string => length(events.at(event) - events.at(row));
    const sent = events.sending(event);
    switch (events.kind(event)) {
      case 'deliver': {
        const delay = events.isTooLate(event)
          ? ', after the call has timed out'
          : frequencies.isLate(event)
            ? `, sent ${since(sent)} earlier`
            : '';
        return `${node} receives ${this.message(event)} ${this.sender(event)}${delay}${this.occasion(event)}`;
      }
      case 'drop':
        return `${this.message(event)} from ${peer} to ${node} is lost (${this.lossReason(event)})`;
      case 'timeout': {
        const call = events.isOfDesign(event) ? events.messageName(event) : `call ${this.message(event, VALUE_WIDTH)}`;
        return `${possessive(node)} ${call} to ${peer} times out${sent === 0 ? '' : ` after ${since(sent)}`}${this.unreadMessages(event)}`;
      }
      case 'timer':
        return `${possessive(node)} timer \`${label}\` fires${events.cause(event) === 0 ? '' : ` after ${since(events.cause(event))}`}${this.unreadMessages(event)}`;
      case 'boot':
        return `${node} restarts`;
      case 'crash':
        return `${node} stops`;
      case 'gone':
        return `${node} is removed`;
      case 'sync':
        return `${possessive(node)} fsync of ${label} ${events.trace.detail[event] ?? 'completes'}`;
      default:
        return `${node}${this.handling(event)}`;
    }
  }

  /** Explains why a timer fires although the message that would have cancelled it may have arrived. */
  private unreadMessages(timer: number): string {
    const { events } = this.analysis;
    return events.precedesHeldMessages(timer)
      ? `, before ${events.node(timer)} reads the messages that arrived during its pause`
      : '';
  }

  /** Says which timer made the sender send a message, unless a step shows that. */
  private occasion(delivery: number): string {
    const { events } = this.analysis;
    const sender = events.eventOf[events.sending(delivery)] as number;
    return events.kind(sender) === 'timer' &&
      !this.shown.has(sender) &&
      !events.isOnClient(sender) &&
      !events.isOfDesign(sender)
      ? ` (on ${possessive(events.node(sender))} timer \`${events.label(sender)}\`)`
      : '';
  }

  private handlerOf(row: number): number {
    const { events } = this.analysis;
    return (events.handler[row] === row ? events.eventOf[events.cause(row)] : events.handler[row]) as number;
  }

  /** Describes the work that a flow resumes after a wait. */
  private handling(row: number): string {
    const { events } = this.analysis;
    const handler = this.handlerOf(row);
    if (events.node(handler) !== events.node(row)) return '';
    if (events.kind(handler) === 'timer') return `, on its timer \`${events.label(handler)}\``;
    if (events.kind(handler) !== 'deliver') return '';
    const waited = events.at(row) - events.at(handler);
    const when = waited >= 10_000 ? `${length(waited)} after` : 'handling';
    return `, ${when} ${this.message(handler, VALUE_WIDTH)} from ${events.peer(handler)}`;
  }

  private lossReason(drop: number): string {
    const { events } = this.analysis;
    const why = events.trace.detail[drop] ?? 'dropped';
    return NODE_IS_DOWN.includes(why) ? `${events.node(drop)} is down` : why;
  }

  private phases(event: number): string[] {
    const { events } = this.analysis;
    const row = events.rowsOf(event).findLast((one) => events.isRoleChange(one));
    if (row === undefined) return [];
    const phase = events.label(row);
    const before = events.phaseBefore(row);
    const rivals = events.rivalsOf(row);
    if (rivals.length > 0)
      return [`becomes ${phase} while ${listed(rivals)} still ${rivals.length === 1 ? 'is' : 'are'}`];
    return [`becomes ${phase}${before === undefined ? '' : ` (was ${before})`}`];
  }

  private changeText(row: number, { op, key, value }: Readonly<Record<string, unknown>>): string {
    if (op === 'delete') return `deletes ${key}${this.isDurable(row) ? '' : ' from its storage'}`;
    return `stores ${key} = ${valueText(this.analysis, row, value, PAYLOAD_WIDTH)}`;
  }

  /** The trace may have shortened the record of a long batch. */
  private batchText(row: number, changes: unknown): string {
    if (!Array.isArray(changes) || changes.length === 0) return 'stores a batch of changes';
    const texts = changes.slice(0, MAX_WRITES).map((change) => this.changeText(row, change));
    return `atomically ${listed(changes.length > MAX_WRITES ? [...texts, 'makes further changes'] : texts)}`;
  }

  /** Lists a custom actor's writes to its disk, and a model's if it matters that they are not yet durable. */
  private writes(event: number): string[] {
    const { events } = this.analysis;
    const rows = events.rowsOf(event).filter((row) => events.kind(row) === 'write');
    if (rows.length === 0) return [];
    const risk = rows.every((row) => this.isDurable(row)) ? '' : this.riskOfWrites(event);
    if (!events.isCustom(event))
      return risk === '' ? [] : [`writes ${listed([...new Set(rows.map((row) => events.label(row)))])}${risk}`];
    const texts = rows.slice(-MAX_WRITES).map((row) => {
      const file = events.label(row);
      const { op, key, value, length: kept } = JSON.parse(events.trace.detail[row] ?? '{}') as Record<string, unknown>;
      if (op === 'put' || op === 'delete') return this.changeText(row, { op, key, value });
      if (op === 'batch') return this.batchText(row, value);
      if (op === 'remove') return `removes ${file}`;
      if (op === 'truncate') return `truncates ${file} to ${counted(kept as number, 'record')}`;
      return value === undefined
        ? `writes ${file}`
        : `${op === 'write' ? 'writes' : 'appends'} ${valueText(this.analysis, row, value, PAYLOAD_WIDTH)} to ${file}`;
    });
    const more = rows.length > MAX_WRITES ? ` (the last of ${grouped(rows.length)} writes)` : '';
    return texts.map((text, i) => text + (i === texts.length - 1 ? more : '') + risk);
  }

  /** A write to a browser's storage needs no fsync, and its key names that storage. */
  private isDurable(row: number): boolean {
    return JSON.parse(this.analysis.events.trace.detail[row] ?? '{}')?.isDurable === true;
  }

  private riskOfWrites(event: number): string {
    const { events } = this.analysis;
    const rows = events.rowsOf(event);
    if (events.kind(events.nextSyncOrCrash(event)) === 'crash') return ', not synced before it crashes';
    const isWriter = (row: number): boolean =>
      rows.some(
        (write) => write < row && events.kind(write) === 'write' && events.origin[write] === events.origin[row],
      );
    const sends = rows.some((row) => events.kind(row) === 'send' && events.isResponse(row) && isWriter(row));
    return sends && events.kind(event) !== 'sync' ? ' without waiting for fsync' : '';
  }

  private notes(event: number): string[] {
    const { events } = this.analysis;
    const notes = events.rowsOf(event).filter((row) => events.kind(row) === 'note');
    return notes.slice(-2).map((row) => `“${untabbed(events.label(row))}”`);
  }

  /** Lists the messages that the event sent, with those that were lost or delayed. A step may show one as it arrives. */
  private messages(event: number, isOnlyEffect: boolean): string[] {
    const { events, relevance, frequencies } = this.analysis;
    if (events.kind(event) === 'drop') return [];
    const sends = events.rowsOf(event).filter((row) => events.kind(row) === 'send');
    const byName = Map.groupBy(
      sends.toSorted((a, b) => (relevance.of[b] as number) - (relevance.of[a] as number)),
      (row) => events.label(row),
    );
    const texts = [...byName.values()].flatMap((rows) => {
      const first = rows[0] as number;
      const isShown = rows.some((row) => this.shown.has(events.fate[row] as number));
      if (isShown && rows.length === 1 && !isOnlyEffect) return [];
      const isRelay = first !== event && events.payload(first) === events.payload(event);
      const isRelevant = (relevance.of[first] as number) >= TIE.shared || byName.size === 1;
      const what =
        (isShown && !events.isCustom(event)) || isRelay || !isRelevant ? this.message(first, 0) : this.message(first);
      const isAlike = (row: number): boolean => what === this.message(first, 0) || this.message(row) === what;
      const targetOf = (row: number): string => {
        const fate = events.fate[row] as number;
        if (events.kind(fate) === 'drop') return `${events.peer(row)} (lost)`;
        const delay = frequencies.isLate(fate) ? ` (arrives ${length(events.at(fate) - events.at(row))} later)` : '';
        return events.peer(row) + delay;
      };
      const [alike, others] = [true, false].map((is) =>
        listed([...new Set(rows.filter((row) => isAlike(row) === is).map(targetOf))]),
      );
      return [`sends ${what} to ${alike}${others === '' ? '' : `, and other values to ${others}`}`];
    });
    return texts.slice(0, MAX_MESSAGES);
  }

  private variation(event: number, repeats: readonly number[]): string {
    const own = this.valuesOf(event);
    return repeats.every((other) => this.valuesOf(other) === own) ? '' : ' (values vary)';
  }

  /** Joins the values that the step of an event can show. A count without a remark claims all of them for each event. */
  private valuesOf(event: number): string {
    const { events } = this.analysis;
    const values = [
      events.payload(event),
      ...this.sentences(event),
      ...this.notes(event),
      ...changeLines(this.analysis, event),
    ];
    if (this.hasWords(event)) return values.join();
    const sends = events.rowsOf(event).filter((row) => events.kind(row) === 'send');
    const request = events.isResumed(event) ? events.payload(this.handlerOf(event)) : '';
    const wait = events.kind(event) === 'timer' ? length(events.at(event) - events.at(events.cause(event))) : '';
    return [...values, request, wait, ...this.writes(event), ...new Set(sends.map((row) => this.message(row)))].join();
  }

  private repetitions(event: number, repeats: readonly number[]): string {
    const { events } = this.analysis;
    const others = [...new Set(repeats.map((other) => events.node(other)))].filter(
      (node) => node !== events.node(event),
    );
    const senders = [...new Set(repeats.map((other) => events.peer(other)))].filter(
      (peer) => peer !== events.peer(event),
    );
    const from = senders.length > 0 && events.kind(event) === 'deliver' ? `, also from ${listed(senders)}` : '';
    return this.occurrences(event, repeats, others) + from;
  }

  private occurrences(event: number, repeats: readonly number[], others: readonly string[]): string {
    const { events } = this.analysis;
    const times = [event, ...repeats].map((one) => events.at(one));
    const from = times.reduce((a, b) => Math.min(a, b));
    const to = times.reduce((a, b) => Math.max(a, b));
    if (others.length === repeats.length)
      return `likewise ${listed(others)}${to - from < AT_ONCE ? '' : `, in ${window(from, to)}`}`;
    if (others.length === 0 && repeats.length === 1 && instant(from) !== instant(to))
      return `also at ${instant(from === events.at(event) ? to : from)}`;
    const also = others.length === 0 ? '' : `, also on ${listed(others)}`;
    return `${counted(times.length, 'time')}${to - from < 1_000 ? '' : ` in ${window(from, to)}`}${also}`;
  }
}
