/**
 * Measures how unusual each event is, by comparing it with the other events of the same run. Events have the same type
 * if the same trigger reaches the same kind of node. An event's features are the fields that it changes, with the
 * direction of each change, and the messages that it sends.
 */
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { formOf, type Events } from './events.ts';

/** A field of the state, in which keys that are data are replaced by one wildcard: `sessions.*.seq`. */
class Field {
  readonly id: number;
  readonly children = new Map<string, Field>();
  wildcard: Field | undefined = undefined;
  count = 0;
  earlier = 0;

  constructor(id: number) {
    this.id = id;
  }
}

/** The surprise from which an event or a change counts as unusual. */
export const UNUSUAL = 0.45;

/** An object with more distinct keys is a table. */
const MAX_FIELDS = 32;
const NAME = /^[A-Za-z_]+$/;
const WORD = /^[A-Za-z _-]{1,24}$/;

/** A change has one of these directions, or else the number of the word that it assigns. */
const DIRECTION = { other: 0, added: 1, removed: 2, up: 3, down: 4, true: 5, false: 6, negative: 7 } as const;
const FEATURE = { noChange: -1, noMessage: -2, late: -3, tooLate: -4, duplicate: -5 } as const;
const RADIX = 1024;

/** A delay is long if it is at least `LATE` µs, and this many times the geometric mean of the first of its kind. */
const LATE_FACTOR = 10;
const LATE = 10_000;
const FIRST_DELAYS = 20;

interface Tally {
  count: number;
  /** The number of those that occurred before the incident. */
  earlier: number;
}

interface Feature extends Tally {
  readonly id: number;
  /** The last event that had it. */
  event: number;
  deviation: number | undefined;
}

interface EventType extends Tally {
  readonly features: Map<number, Feature>;
  readonly events: number[];
  /** The sum of the logarithms of its first delays. */
  delays: number;
}

export class Frequencies {
  private readonly events: Events;
  private readonly nodeNames: ReadonlySet<string>;
  /** By node index: the number of its kind of node. */
  private readonly groups: readonly number[];
  private readonly roots: Field[] = [];
  private fields = 0;
  private readonly words = new Map<string, number>();
  private readonly labels: (number | undefined)[] = [];
  private readonly typeIds = new Map<number, number>();
  private readonly since: number;
  /** A tenth of all events is routine. */
  private readonly logOfRoutine: number;
  private readonly late: Uint8Array;
  private readonly types: EventType[] = [];
  /** By event. */
  readonly typeOf: Int32Array;
  private readonly firstFeature: Int32Array;
  private readonly endOfFeatures: Int32Array;
  private readonly features: Feature[] = [];

  /** `since` is the time at which the incident began. */
  constructor(events: Events, since: number) {
    this.since = since;
    this.logOfRoutine = Math.log(Math.max(20, events.all.length / 10));
    this.late = new Uint8Array(events.eventOf.length);
    this.events = events;
    this.nodeNames = new Set(events.trace.nodes);
    this.groups = events.trace.nodes.map((id) => this.word(`${events.roles.get(id)} ${id.replace(/\d+/g, '')}`));
    this.typeOf = new Int32Array(events.eventOf.length);
    this.firstFeature = new Int32Array(events.eventOf.length);
    this.endOfFeatures = new Int32Array(events.eventOf.length);
    for (const event of events.all) this.count(event);
  }

  /** Returns a number from 0 for a routine event to 1 for one that is unique. */
  surprise(event: number): number {
    return Math.max(this.rarity(this.typeAt(event)), this.rarestFeature(event)?.deviation ?? 0);
  }

  /** Returns the same for one of the event's changes. */
  surpriseOf(event: number, change: StateChange): number {
    const type = this.typeAt(event);
    const field = this.fieldOf(event, change);
    return Math.max(this.rarity(field), this.deviation(type, type.features.get(this.changeFeature(field, change))));
  }

  /** Returns a number that events share if they are of one type and unusual in the same way. */
  pattern(event: number): number {
    return (this.distinctFeature(event)?.id ?? 0) * this.types.length + (this.typeOf[event] as number);
  }

  /** Returns true if such events were common before the incident too. */
  isUsual(event: number): boolean {
    return this.wasCommon(this.distinctFeature(event) ?? this.typeAt(event));
  }

  /** Returns the number of events that have the pattern of this one. */
  patternCount(event: number): number {
    return (this.distinctFeature(event) ?? this.typeAt(event)).count;
  }

  /** Returns true if `other` changes the same fields in the same way as these changes of `event` do. */
  changesAlike(other: number, event: number, changes: readonly StateChange[]): boolean {
    const featureOf = (one: number, change: StateChange): number =>
      this.changeFeature(this.fieldOf(one, change), change);
    return changes.every((change) =>
      this.events.changesOf(other).some((own) => featureOf(other, own) === featureOf(event, change)),
    );
  }

  /** Returns true if the events change a field in different directions, as when one sets a flag and the other clears it. */
  areOpposite(event: number, other: number): boolean {
    const { events } = this;
    const isChangedByOther = (change: StateChange): boolean =>
      events.changesOf(other).some((own) => this.fieldOf(other, own) === this.fieldOf(event, change));
    return !this.changesAlike(other, event, events.changesOf(event).filter(isChangedByOther));
  }

  /** Names the kinds of the event's effects: its type, with the field and the direction of a change, or with a write. */
  effectsOf(event: number): string[] {
    const { events } = this;
    const changes = events.changesOf(event).map((change) => this.changeFeature(this.fieldOf(event, change), change));
    const writes = events.rowsOf(event).filter((row) => events.kind(row) === 'write');
    const operations = writes.map((row) => this.labelOf(row) + events.writeKind(row));
    return [...changes, ...operations].map((effect) => `${this.typeOf[event]} ${effect}`);
  }

  /** Returns the events of the same type, in order. */
  eventsOfType(event: number): readonly number[] {
    return this.typeAt(event).events;
  }

  /** Returns true if most events of this type change the state. */
  usuallyChangesState(event: number): boolean {
    const { count, features } = this.typeAt(event);
    return (features.get(FEATURE.noChange)?.count ?? 0) < count / 2;
  }

  /** Returns true if the event's message, or the wait before it, took unusually long. */
  isLate(event: number): boolean {
    return this.late[event] === 1;
  }

  private typeAt(event: number): EventType {
    return this.types[this.typeOf[event] as number] as EventType;
  }

  /** Compares the rate before the incident with the rate over the whole run. */
  private wasCommon({ count, earlier }: Tally): boolean {
    return earlier >= 2 && earlier / this.since >= count / this.events.trace.to / 4;
  }

  private rarity(tally: Tally): number {
    return Math.max(0, 1 - Math.log(tally.count || 1) / this.logOfRoutine);
  }

  /** A feature that one event in a hundred has is nearly as unusual as a unique event. So is one that is new. */
  private deviation(type: Tally, feature: Tally | undefined): number {
    if (feature === undefined) return 0;
    const isNew = feature.earlier === 0 && (type.earlier * feature.count) / type.count >= 3;
    if (isNew) return Math.max(0.8, this.rarity(feature));
    if (feature.count >= type.count / 2) return 0;
    const deviation = Math.max(this.rarity(feature), Math.min(1, Math.log10(type.count / feature.count) / 2) * 0.8);
    return this.wasCommon(feature) ? deviation * 0.6 : deviation;
  }

  private distinctFeature(event: number): Feature | undefined {
    const feature = this.rarestFeature(event);
    return (feature?.deviation ?? 0) > UNUSUAL ? feature : undefined;
  }

  private rarestFeature(event: number): Feature | undefined {
    const type = this.typeAt(event);
    let rarest: Feature | undefined;
    let highest = 0;
    for (let i = this.firstFeature[event] as number; i < (this.endOfFeatures[event] as number); i++) {
      const feature = this.features[i] as Feature;
      feature.deviation ??= this.deviation(type, feature);
      if (feature.deviation <= highest) continue;
      highest = feature.deviation;
      rarest = feature;
    }
    return rarest;
  }

  private word(text: string): number {
    return this.words.getOrInsertComputed(text, () => this.words.size + 8);
  }

  /** Returns the number of the row's label. Errors differ by their codes, and notes not by their numbers. */
  private labelOf(row: number): number {
    const { events } = this;
    const label = events.label(row);
    if (events.isError(row)) return this.word(`${label} ${events.errorCode(row)}`);
    const kind = events.kind(row);
    const isName = kind === 'send' || kind === 'deliver' || kind === 'timer' || kind === 'timeout' || kind === 'drop';
    return (this.labels[events.trace.label[row - 1] as number] ??= this.word(
      isName ? label : label.replace(/\S*\d\S*/g, '#'),
    ));
  }

  private count(event: number): void {
    const { events } = this;
    const { trace } = events;
    const kind = events.kind(event);
    // A flow that resumes after a wait has the type of its handler.
    const isResumed = events.isResumed(event);
    const trigger = isResumed ? (events.handler[event] as number) : event;
    const group = this.groups[trace.node[event - 1] as number] ?? 0;
    const label = isResumed && trigger === event ? 0 : this.labelOf(trigger);
    const key = (label * RADIX + group) * 32 + (isResumed ? 0 : (trace.kind[event - 1] as number));
    const type = this.typeIds.getOrInsertComputed(key, () => this.types.length);
    this.types[type] ??= { count: 0, earlier: 0, delays: 0, events: [], features: new Map() };
    this.typeOf[event] = type;
    this.typeAt(event).events.push(event);
    this.firstFeature[event] = this.features.length;
    this.tally(event, this.typeAt(event));
    // The state of a design's component is internal. Its sentences take the place of its changes.
    const changes = events.isOfDesign(event) ? [] : events.changesOf(event);
    for (const sentence of events.sentencesOf(event)) this.add(event, -this.word(formOf(sentence)));
    for (const change of changes) {
      const field = this.fieldOf(event, change);
      this.tally(event, field);
      if (!events.isOnClient(event)) this.add(event, this.changeFeature(field, change));
    }
    let hasMessages = false;
    for (let row = event; row > 0; row = events.next[row] as number) {
      const output = events.kind(row);
      if (output !== 'send' && output !== 'note' && output !== 'write') continue;
      this.add(event, -this.labelOf(row));
      hasMessages ||= output === 'send';
    }
    if (changes.length === 0) this.add(event, FEATURE.noChange);
    if (!hasMessages) this.add(event, FEATURE.noMessage);
    if (kind === 'deliver' && events.isDuplicate(event)) this.add(event, FEATURE.duplicate);
    if (kind === 'deliver' && events.isTooLate(event)) this.add(event, FEATURE.tooLate);
    if (kind === 'deliver' || isResumed) this.time(event, isResumed ? trigger : events.sending(event));
    this.endOfFeatures[event] = this.features.length;
  }

  private add(event: number, id: number): void {
    const { features } = this.typeAt(event);
    const feature = features.getOrInsertComputed(id, () => ({
      id,
      event: 0,
      count: 0,
      earlier: 0,
      deviation: undefined,
    }));
    if (feature.event === event) return;
    feature.event = event;
    this.features.push(feature);
    this.tally(event, feature);
  }

  private tally(event: number, tally: Tally): void {
    tally.count++;
    if (this.events.at(event) < this.since) tally.earlier++;
  }

  private time(event: number, start: number): void {
    const type = this.typeAt(event);
    const delay = start === 0 ? 0 : this.events.at(event) - this.events.at(start);
    const samples = Math.min(type.count - 1, FIRST_DELAYS);
    if (delay >= LATE && samples > 0 && delay >= Math.exp(type.delays / samples) * LATE_FACTOR) {
      this.late[event] = 1;
      this.add(event, FEATURE.late);
    }
    if (type.count <= FIRST_DELAYS) type.delays += Math.log(1 + delay);
  }

  private fieldOf(event: number, { path }: StateChange): Field {
    const group = this.groups[this.events.trace.node[event - 1] as number] ?? 0;
    let field = (this.roots[group] ??= new Field(++this.fields));
    for (const key of path) {
      let child = typeof key === 'string' ? field.children.get(key) : undefined;
      if (child === undefined && typeof key === 'string' && this.isName(field, key))
        field.children.set(key, (child = new Field(++this.fields)));
      field = child ?? (field.wildcard ??= new Field(++this.fields));
    }
    return field;
  }

  private isName(parent: Field, key: string): boolean {
    return (
      parent.wildcard === undefined && parent.children.size < MAX_FIELDS && NAME.test(key) && !this.nodeNames.has(key)
    );
  }

  private changeFeature(field: Field, { before, after }: StateChange): number {
    let direction: number = DIRECTION.other;
    if (before === undefined) direction = DIRECTION.added;
    else if (after === undefined || after === null) direction = DIRECTION.removed;
    else if (typeof after === 'boolean') direction = after ? DIRECTION.true : DIRECTION.false;
    else if (typeof after === 'number' && after < 0 && (before as number) >= 0) direction = DIRECTION.negative;
    else if (typeof after === 'number') direction = after < (before as number) ? DIRECTION.down : DIRECTION.up;
    else if (typeof after === 'string' && WORD.test(after) && !this.nodeNames.has(after)) direction = this.word(after);
    return field.id * RADIX + (direction % RADIX);
  }
}
