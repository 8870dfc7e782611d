/**
 * Groups the rows of a trace into events. An event is a trigger, such as a delivery or a timer, with the state changes
 * and the rows that it produced on its node. An event is identified by its first row.
 */
import { countBelow } from '../../sim/base/binary-search.ts';
import { appendTo } from '../../sim/base/collections.ts';
import type { PhaseRank } from '../../sim/base/phases.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { StateChange, StatePath } from '../../sim/trace/state-changes.ts';
import type { TraceData, TraceKind } from '../../sim/trace/trace.ts';
import { OUTPUTS, readerOf, type TraceReader } from '../facts/trace-reader.ts';
import { termsOf, type NodeTerms } from '../facts/node-terms.ts';

/** The phases of a node that changes them more often describe its work, and not its role. */
const MAX_ROLE_CHANGES = 60;

const RARE_SENTENCE = 12;
/** Returns a sentence without its names and numbers. */
export const formOf = (sentence: string): string => sentence.replaceAll(/\S*\d\S* ?/g, '');

const ERROR_CODE = /"code":"([^"]*)"/;
const WRITE_KIND = /"op":"\w+"/;
const NO_CHANGES: readonly StateChange[] = [];
/** In the state of a program, the hash changes with every event, and the output repeats its notes. */
const PROGRAM_BOOKKEEPING: readonly unknown[] = ['digest', 'output'];

export class Events {
  readonly trace: TraceData;
  readonly reader: TraceReader;
  /** By the name of a node. */
  readonly roles: ReadonlyMap<string, string>;
  /** All events, in order. */
  readonly all: number[] = [];
  /** By row: its event. */
  readonly eventOf: Int32Array;
  /** By row: the next row of its event, or 0. */
  readonly next: Int32Array;
  /** By row: the invocation, timer or boot that started the chain of requests to which it belongs. */
  readonly origin: Int32Array;
  /** By row: the event that started its flow, or else its own event. */
  readonly handler: Int32Array;
  /** By the row of a send: its first delivery or drop, or 0. */
  readonly fate: Int32Array;
  /** By the row of a request: its timeout. */
  private readonly timedOut = new Map<number, number>();
  /** By node index: whether it invokes operations, and whether it handles messages other than responses. */
  private readonly invokes: boolean[] = [];
  private readonly serves: boolean[] = [];
  /** By kind. */
  private readonly outputs: readonly boolean[];
  /** By label. */
  private readonly responses: readonly boolean[];
  private readonly errors: readonly boolean[];
  /** The rows of sends. */
  private readonly held = new Set<number>();
  private sentencesByForm: ReadonlyMap<string, readonly string[]> | undefined = undefined;
  private speakers: ReadonlySet<string> | undefined = undefined;
  private readonly isOrdinary = new Map<string, boolean>();
  private readonly phases = new Map<string, number[]>();
  /** The nodes that run a user's program, whatever their role. */
  private readonly programs: ReadonlySet<string>;

  constructor(trace: TraceData, nodes: RunResult['nodes']) {
    this.roles = new Map(nodes.map(({ id, role }) => [id, role]));
    this.trace = trace;
    this.reader = readerOf(trace);
    const size = trace.at.length + 1;
    this.eventOf = new Int32Array(size);
    this.next = new Int32Array(size);
    this.origin = new Int32Array(size);
    this.handler = new Int32Array(size);
    this.fate = new Int32Array(size);
    this.responses = trace.strings.map((label) => label.endsWith(' reply') || label.endsWith(' error'));
    this.outputs = trace.kinds.map((kind) => OUTPUTS.has(kind));
    this.errors = trace.strings.map((label) => label.endsWith(' error'));
    this.group();
    this.link();
    this.programs = new Set(
      trace.nodes.filter((node) => this.phaseRows(node).some((row) => this.label(row) === 'program')),
    );
  }

  kind(row: number): TraceKind {
    return this.reader.kind(row);
  }

  at(row: number): Micros {
    return this.trace.at[row - 1] ?? 0;
  }

  node(row: number): string {
    return this.trace.nodes[this.trace.node[row - 1] ?? -1] ?? '';
  }

  peer(row: number): string {
    return this.trace.nodes[this.trace.peer[row - 1] ?? -1] ?? '';
  }

  label(row: number): string {
    return this.trace.strings[this.trace.label[row - 1] ?? -1] ?? '';
  }

  cause(row: number): number {
    return this.trace.cause[row - 1] ?? 0;
  }

  /** Returns the previous row of the row's flow, or the request of a timeout, or 0. */
  previous(row: number): number {
    return this.trace.previous?.[row - 1] ?? 0;
  }

  /** Returns the row that sent the message of a delivery, a drop or a timeout, or 0. */
  sending(row: number): number {
    return this.kind(row) === 'timeout' ? this.previous(row) : (this.trace.sending[row - 1] ?? 0);
  }

  /** Returns the payload of the row's message as JSON. */
  payload(row: number): string | undefined {
    return this.trace.detail[this.kind(row) === 'send' ? row : this.sending(row)];
  }

  /** Returns that payload as data. A trace that another tool has written can have any text instead. */
  data(row: number): unknown {
    const json = this.payload(row) ?? 'null';
    try {
      return JSON.parse(json);
    } catch {
      return json;
    }
  }

  /** Returns the row that sent the request which this row's message answers, or 0. */
  requestOf(row: number): number {
    const handler = this.handler[this.sending(row)] as number;
    return this.peer(handler) === this.node(row) ? this.sending(handler) : 0;
  }

  /** Returns true unless the row's node runs a model of the library. */
  isCustom(row: number): boolean {
    return this.trace.customNodes?.includes(this.node(row)) ?? true;
  }

  /** Returns true if the row's node is a built-in component of a YAML design. */
  isOfDesign(row: number): boolean {
    return this.terms(row).isOfDesign;
  }

  /** Returns what a model says about an event, as predicates. A batch has one for each write or message. */
  sentencesOf(event: number): readonly string[] {
    return this.rowsOf(event).flatMap((row) => this.trace.sentences?.[row] ?? []);
  }

  matters(row: number, { path }: StateChange): boolean {
    return this.terms(row).matters(path);
  }

  /** Returns a payload, or the part of a state at `path`, with the fields that matter and with times as text. */
  shown(row: number, value: unknown, path: StatePath = []): unknown {
    const own = this.terms(row).shown(value, path);
    return path.length > 0 || this.isCustom(row) ? own : termsOf(this.trace, this.trace.peer[row - 1]).shown(own, path);
  }

  rankOf(row: number, phase: string): PhaseRank {
    return this.terms(row).rankOf(phase);
  }

  /** Returns a noun phrase without an article for the message of a send, a delivery, a drop or a timeout. */
  messageName(row: number): string {
    const sent = this.sending(row) || row;
    if (this.isResponse(row)) {
      const request = this.handler[sent] as number;
      const isKnown = this.peer(request) === this.peer(sent) && this.label(row).startsWith(`${this.label(request)} `);
      return isKnown ? `response to the ${this.messageName(request)}` : 'response';
    }
    const receivers = ['send', 'timeout'].includes(this.kind(sent)) ? this.trace.peer : this.trace.node;
    return termsOf(this.trace, receivers[sent - 1]).messageName(this.label(row), this.data(row));
  }

  private terms(row: number): NodeTerms {
    return termsOf(this.trace, this.trace.node[row - 1]);
  }

  isPartlyHidden(row: number): boolean {
    return this.trace.partlyHidden?.includes(this.node(row)) === true;
  }

  isResponse(row: number): boolean {
    return this.responses[this.trace.label[row - 1] as number] === true;
  }

  /** Returns true if the row delivers a message that has already been delivered. */
  isDuplicate(row: number): boolean {
    const first = this.fate[this.sending(row)] as number;
    return this.kind(row) === 'deliver' && first > 0 && first !== row && this.kind(first) === 'deliver';
  }

  /** Returns the row of the next fsync or crash on the node of this row, or 0. */
  nextSyncOrCrash(row: number): number {
    const { node } = this.trace;
    for (let next = row + 1; next <= node.length; next++)
      if (node[next - 1] === node[row - 1] && (this.kind(next) === 'sync' || this.kind(next) === 'crash')) return next;
    return 0;
  }

  /** Returns the last event before this row in which its node wrote to its disk, or 0. */
  lastWriteBefore(row: number): number {
    const { node } = this.trace;
    for (let last = row - 1; last > 0; last--)
      if (node[last - 1] === node[row - 1] && this.kind(last) === 'write') return this.eventOf[last] as number;
    return 0;
  }

  /** Returns what a step says about an event apart from its values: its messages, notes, writes and roles, and what is lost. */
  outline(event: number): string {
    let outline = this.kind(event) === 'drop' ? (this.trace.detail[event] ?? '') : '';
    for (let row = event; row > 0; row = this.next[row] as number) {
      if (this.kind(row) === 'send')
        outline += ` ${this.label(row)}${this.kind(this.fate[row] as number) === 'drop' ? ' lost' : ''}`;
      else if (this.kind(row) === 'write')
        outline += this.writeKind(row) + (this.kind(this.nextSyncOrCrash(row)) === 'crash' ? ' lost' : '');
      else if (this.kind(row) === 'note') outline += ` ${formOf(this.label(row))}`;
      else if (this.isRoleChange(row)) outline += ` ${this.label(row)} ${this.rivalsOf(row).length}`;
    }
    return outline + formOf(this.sentencesOf(event).join());
  }

  /** Returns what distinguishes a put from a deletion, in the row of a custom node's write. */
  writeKind(row: number): string {
    return WRITE_KIND.exec(this.trace.detail[row] ?? '')?.[0] ?? '';
  }

  /** Returns the other nodes that already have the leading role which a node takes in this row. */
  rivalsOf(row: number): string[] {
    const phase = this.label(row);
    if (this.rankOf(row, phase) !== 'leading') return [];
    return this.trace.nodes.filter(
      (node, i) => this.terms(row).isRival(termsOf(this.trace, i)) && this.phaseBefore(row, node) === phase,
    );
  }

  /** Returns true if a fault held up the message of this delivery. */
  wasHeld(row: number): boolean {
    return this.held.has(this.sending(row));
  }

  /** Returns true if the row's node has just resumed with its timers first, and has not received a message yet. */
  precedesHeldMessages(row: number): boolean {
    for (let earlier = row - 1; earlier > 0 && this.at(earlier) === this.at(row); earlier--) {
      if (this.node(earlier) !== this.node(row)) continue;
      if (this.kind(earlier) === 'deliver') return false;
      if (this.kind(earlier) === 'resume') return this.trace.detail[earlier] === 'timers first';
    }
    return false;
  }

  isError(row: number): boolean {
    return this.errors[this.trace.label[row - 1] as number] === true;
  }

  /** Returns the code of the error that a row carries. */
  errorCode(row: number): string | undefined {
    return this.isError(row) ? ERROR_CODE.exec(this.payload(row) ?? '')?.[1] : undefined;
  }

  /** Returns true if the event has no trigger of its own: a flow goes on after a wait. */
  isResumed(event: number): boolean {
    return this.outputs[this.trace.kind[event - 1] as number] === true;
  }

  /** Returns true if the event's handler goes on in a later event. */
  isContinued(event: number): boolean {
    return this.handler.includes(event, (this.rowsOf(event).at(-1) as number) + 1);
  }

  /** Returns true if the row is a change of role, as opposed to one between idle and busy. */
  isRoleChange(row: number): boolean {
    if (this.kind(row) !== 'phase' || this.kind(this.eventOf[row] as number) === 'boot') return false;
    if (this.phaseRows(this.node(row)).length > MAX_ROLE_CHANGES && this.hasOnlyOrdinaryPhases(this.node(row)))
      return false;
    const phase = this.label(row);
    if (this.phaseBefore(row) === undefined) return false;
    if (this.rankOf(row, phase) === 'down' || phase === 'program' || phase === 'ended') return false;
    if (this.rankOf(row, phase) !== 'ordinary' || this.rankOf(row, this.phaseBefore(row) ?? '') !== 'ordinary')
      return true;
    return (
      !this.terms(row).isActivity(phase) &&
      phase !== this.roles.get(this.node(row)) &&
      this.phaseRows(this.node(row)).length <= MAX_ROLE_CHANGES
    );
  }

  private hasOnlyOrdinaryPhases(node: string): boolean {
    return this.isOrdinary.getOrInsertComputed(node, () => {
      const ranks = this.phaseRows(node).map((row) => this.rankOf(row, this.label(row)));
      return ranks.every((rank) => rank === 'ordinary' || rank === 'down');
    });
  }

  changesRole(event: number): boolean {
    for (let row = event; row > 0; row = this.next[row] as number) if (this.isRoleChange(row)) return true;
    return false;
  }

  /** Returns the phase that a node had before this row. */
  phaseBefore(row: number, node = this.node(row)): string | undefined {
    const rows = this.phaseRows(node);
    const earlier = rows[countBelow(rows, row) - 1];
    return earlier === undefined ? undefined : this.label(earlier);
  }

  /** Returns true if the row delivers a response to a call that has already timed out. */
  isTooLate(row: number): boolean {
    if (this.timedOut.size === 0 || !this.isResponse(row)) return false;
    const request = this.sending(this.handler[this.sending(row)] as number);
    return (this.timedOut.get(request) ?? row) < row;
  }

  /** Returns true if the row is on a node that only invokes operations. Its own state is bookkeeping. */
  isOnClient(row: number): boolean {
    const node = this.trace.node[row - 1] as number;
    return this.invokes[node] === true && this.serves[node] !== true;
  }

  /** Returns the rows in which a node changed its phase. */
  phaseRows(node: string): readonly number[] {
    return this.phases.get(node) ?? [];
  }

  /** Returns the events after the row `from` and before the row `to`. */
  between(from: number, to: number): number[] {
    return this.all.slice(countBelow(this.all, from + 1), countBelow(this.all, to));
  }

  /** Returns the rows in which an event sends messages that are lost. */
  lostSends(event: number): number[] {
    return this.rowsOf(event).filter((row) => this.kind(this.fate[row] as number) === 'drop');
  }

  has(event: number, kind: TraceKind): boolean {
    return this.rowsOf(event).some((row) => this.kind(row) === kind);
  }

  /** Returns the origin of the flow that an event resumes, or else its own. */
  originOf(event: number): number {
    return this.origin[this.rowsOf(event).find((row) => this.previous(row) > 0) ?? event] as number;
  }

  /** Returns true if the event only continues its node's first boot. */
  isOfFirstBoot(event: number): boolean {
    const origin = this.originOf(event);
    return (
      this.at(event) === 0 ||
      (this.at(origin) === 0 && this.node(origin) === this.node(event) && this.changesOf(event).length === 0)
    );
  }

  /** A run's start-up lasts until its first operation, or for 2 % of its time. */
  isStartUp(row: number): boolean {
    return row < this.reader.operation(0, 'invoke') || this.at(row) <= this.trace.to / 50;
  }

  /** Returns true if a model says something about the event that it seldom says, whatever the names and numbers. */
  hasRareSentence(event: number): boolean {
    const alike = (this.sentencesByForm ??= Map.groupBy(Object.values(this.trace.sentences ?? {}).flat(), formOf));
    return this.sentencesOf(event).some((sentence) => (alike.get(formOf(sentence))?.length ?? 0) <= RARE_SENTENCE);
  }

  /** Returns true if the model of the row's node has sentences in this trace. */
  isOnSpeaker(row: number): boolean {
    this.speakers ??= new Set(Object.keys(this.trace.sentences ?? {}).map((one) => this.node(Number(one))));
    return this.speakers.has(this.node(row));
  }

  rowsOf(event: number): number[] {
    const rows: number[] = [];
    for (let row = event; row > 0; row = this.next[row] as number) rows.push(row);
    return rows;
  }

  /** Returns the last row whose changes belong to the event, if that is not its first. */
  endOf(event: number): { readonly lastRow?: number } {
    const lastRow = this.trace.loadings?.[event] ?? this.rowsOf(event).findLast((row) => this.trace.changes?.[row]);
    return lastRow === undefined || lastRow === event ? {} : { lastRow };
  }

  changesOf(event: number): readonly StateChange[] {
    let changes = NO_CHANGES;
    for (let row = event; row > 0; row = this.next[row] as number) {
      const own = this.trace.changes?.[row];
      if (own !== undefined) changes = changes === NO_CHANGES ? own : [...changes, ...own];
    }
    if (changes.length === 0 || !this.programs.has(this.node(event))) return changes;
    return changes.filter(({ path }) => !PROGRAM_BOOKKEEPING.includes(path[0]));
  }

  private group(): void {
    const { at, node, nodes } = this.trace;
    const lastRows = new Int32Array(nodes.length);
    for (let row = 1; row <= at.length; row++) {
      const index = node[row - 1] as number;
      const last = lastRows[index] ?? 0;
      if (last > 0 && this.isResumed(row) && at[last - 1] === at[row - 1]) {
        this.eventOf[row] = this.eventOf[last] as number;
        this.next[last] = row;
      } else {
        this.eventOf[row] = row;
        this.all.push(row);
      }
      if (index >= 0) lastRows[index] = row;
    }
  }

  private link(): void {
    const { origin, handler, eventOf, fate, trace } = this;
    let invoked = 0;
    for (let row = 1; row < origin.length; row++) {
      const kind = this.kind(row);
      const event = eventOf[row] as number;
      const previous = this.previous(row);
      const sending = trace.sending[row - 1] as number;
      if ((kind === 'deliver' || kind === 'drop') && fate[sending] === 0) fate[sending] = row;
      handler[row] = previous > 0 ? (handler[previous] as number) : event;
      if (kind === 'hold') this.held.add(sending);
      if (kind === 'timeout') this.timedOut.set(previous, row);
      const node = trace.node[row - 1] as number;
      if (kind === 'invoke') {
        invoked = row;
        this.invokes[node] = true;
      } else if (kind === 'deliver' && !this.isResponse(row)) this.serves[node] = true;
      if (kind === 'phase') appendTo(this.phases, this.node(row), row);
      // A handler that invokes an operation can leave its messages to a flow that it spawns.
      const parent = previous || this.cause(row);
      if (kind === 'timer' || kind === 'boot' || parent === 0) origin[row] = row;
      else if (eventOf[invoked] === event && (parent < invoked || row === invoked)) origin[row] = invoked;
      else origin[row] = origin[parent] as number;
    }
  }
}
