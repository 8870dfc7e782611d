/**
 * One queue. A FIFO queue delivers each message group in order, and none of a group while one of its messages is in
 * flight. In a standard queue, each message is a group of its own.
 */
import { SECOND, uuidOf } from '../http/api.ts';
import { defaultAttributes, isFifo, type RANGES } from './attributes.ts';
import type { MessageContent } from './message.ts';
import { Timetable, type Slot } from './timetable.ts';

/** The time for which a FIFO queue remembers a deduplication id or a receive attempt. */
const DEDUPLICATION_TIME = 300 * SECOND;

/** The fields of a message that change while it is in a queue. */
export interface Progress {
  visibleAt: number;
  receiveCount: number;
  firstReceivedAt?: number | undefined;
  /** The time of the latest delivery from this queue. */
  receivedAt?: number | undefined;
  /** The time at which a purge in progress deletes the message. */
  purgeAt?: number | undefined;
}

export interface Message extends MessageContent, Progress {
  readonly id: string;
  readonly sequence: string;
  readonly sentAt: number;
  /** Set if a restore has removed it, so that no duplicate of it is delivered. */
  isUndone?: true;
  /** The queue that has dead-lettered the message. */
  readonly source?: string | undefined;
}

export interface Delivery {
  readonly message: Message;
  /** The message's receive count at this delivery, or 0 for the delivery of a duplicate. */
  readonly attempt: number;
}

/** The probabilities with which a standard queue departs from exactly-once delivery in order. */
export interface Disorder {
  readonly duplicates: number;
  readonly reorder: number;
}

export interface Receive extends Disorder {
  readonly most: number;
  /** Samples whether the batch ends although another group is available. */
  endsEarly?(count: number): boolean;
  readonly visibility: number;
  readonly deadLetters: Queue | undefined;
  random(): number;
}

interface Group {
  readonly messages: Set<Message>;
  slot?: Slot<Group | Message>;
}

/** Remembers values for five minutes. */
export class Recent<T> {
  private readonly entries = new Map<string, readonly [at: number, value: T]>();

  get(key: string, now: number): T | undefined {
    for (const [old, [at]] of this.entries) {
      if (now < at + DEDUPLICATION_TIME) break;
      this.entries.delete(old);
    }
    return this.entries.get(key)?.[1];
  }

  set(key: string, value: T, now: number): void {
    this.entries.delete(key);
    this.entries.set(key, [now, value]);
  }

  forget(key: string, value: T): void {
    if (this.entries.get(key)?.[1] === value) this.entries.delete(key);
  }
}

export class Queue {
  readonly name: string;
  readonly isFifo: boolean;
  readonly created: number;
  modified: number;
  readonly attributes: Map<string, string>;
  readonly tags = new Map<string, string>();
  redrive: { readonly queue: string; readonly maxReceiveCount: number } | undefined = undefined;
  purgedAt = -Infinity;
  purgeEndsAt = -Infinity;
  /** The deliveries of recent receive requests, with the times at which they become visible, by attempt id. */
  readonly attempts = new Recent<readonly (readonly [Delivery, number])[]>();
  /** The long polls, which are called once when a message may have become available. They end with the process. */
  readonly waiters = new Set<() => void>();
  /** Set once a state has been saved. It is called before a message is added, changed or removed. */
  beforeChange: ((queue: Queue, message: Message, isNew?: boolean) => void) | undefined = undefined;
  private readonly messages = new Map<string, Message>();
  private readonly groups = new Map<string, Group>();
  /** The groups and the duplicates, by the time from which they can be delivered. */
  private due = new Timetable<Group | Message>();
  private readonly sent = new Recent<Message>();
  private serial = 0;

  constructor(name: string, now: number) {
    this.name = name;
    this.isFifo = isFifo(name);
    this.created = this.modified = now;
    this.attributes = defaultAttributes(name);
  }

  number(attribute: keyof typeof RANGES): number {
    return Number(this.attributes.get(attribute));
  }

  /** Returns the messages in the order of their arrival. */
  all(now: number): readonly Message[] {
    return [...this.messages.values()].filter((message) => !this.hasExpired(message, now));
  }

  find(id: string, now: number): Message | undefined {
    const message = this.messages.get(id);
    return message && !this.hasExpired(message, now) ? message : undefined;
  }

  /** Returns the earliest time at which a receive can succeed. */
  nextAt(): number {
    return this.due.nextAt();
  }

  /** If a FIFO queue recognises a duplicate, it returns the original instead. */
  send(
    content: MessageContent,
    now: number,
    delay = this.number('DelaySeconds'),
  ): { readonly message: Message; readonly isNew: boolean } {
    const key = this.deduplicationKeyOf(content);
    const original = this.isFifo ? this.sent.get(key, now) : undefined;
    if (original !== undefined) return { message: original, isNew: false };
    const serial = ++this.serial;
    const message = {
      ...content,
      id: uuidOf(`${this.name}/${this.created}/${serial}`),
      sequence: `1${String(serial).padStart(19, '0')}`,
      sentAt: now,
      visibleAt: now + delay * SECOND,
      receiveCount: 0,
    };
    if (this.isFifo) this.sent.set(key, message, now);
    this.add(message);
    return { message, isNew: true };
  }

  receive(request: Receive, now: number): readonly Delivery[] {
    const deliveries: Delivery[] = [];
    const overtaken: (Group | Message)[] = [];
    const served: Group[] = [];
    while (deliveries.length < request.most) {
      if ((overtaken.length > 0 || this.nextAt() <= now) && request.endsEarly?.(deliveries.length)) break;
      const due = this.due.take(now);
      if (due !== undefined && !this.isFifo && request.random() < request.reorder) {
        overtaken.push(due);
        continue;
      }
      const next = due ?? overtaken.pop();
      if (next === undefined) break;
      if ('messages' in next) {
        this.deliver(next, request, now, deliveries);
        served.push(next);
      } else if (!next.isUndone) deliveries.push({ message: next, attempt: 0 });
    }
    for (const next of overtaken) {
      if ('messages' in next) served.push(next);
      else this.due.add(now, next);
    }
    for (const group of served) this.schedule(group);
    return deliveries;
  }

  private deliver(group: Group, request: Receive, now: number, deliveries: Delivery[]): void {
    for (const message of group.messages) {
      if (deliveries.length === request.most || message.visibleAt > now) return;
      if (this.hasExpired(message, now)) this.unlink(message);
      else if (request.deadLetters && message.receiveCount >= (this.redrive?.maxReceiveCount ?? Infinity)) {
        this.unlink(message);
        // Only a FIFO queue restarts the retention period, and replaces the deduplication id.
        const moved = { ...message, ...(this.isFifo && { sentAt: now, deduplicationId: message.id }) };
        request.deadLetters.add({
          ...moved,
          visibleAt: now,
          receivedAt: undefined,
          purgeAt: undefined,
          source: this.name,
        });
      } else {
        this.beforeChange?.(this, message);
        message.firstReceivedAt ??= now;
        message.receivedAt = now;
        message.visibleAt = now + request.visibility * SECOND;
        deliveries.push({ message, attempt: ++message.receiveCount });
        if (!this.isFifo && request.random() < request.duplicates)
          this.due.add(now + Math.ceil(request.random() * SECOND), message);
      }
    }
  }

  setVisibleAt(message: Message, at: number): void {
    this.beforeChange?.(this, message);
    message.visibleAt = at;
    this.schedule(this.groups.get(this.groupOf(message)) as Group);
  }

  delete(message: Message): void {
    this.schedule(this.unlink(message));
  }

  purge(now: number): void {
    for (const message of this.messages.values()) this.beforeChange?.(this, message);
    this.messages.clear();
    this.groups.clear();
    this.due = new Timetable();
    this.purgedAt = now;
  }

  /** The messages can still be received until the purge ends. */
  purgeSlowly(now: number, duration: number): void {
    this.purgedAt = now;
    this.purgeEndsAt = now + duration;
    for (const message of this.messages.values()) {
      this.beforeChange?.(this, message);
      message.purgeAt ??= this.purgeEndsAt;
    }
  }

  /** Gives each message its saved progress, and removes those that have none. */
  restore(saved: ReadonlyMap<Message, Progress | undefined>): void {
    for (const message of saved.keys()) if (this.messages.get(message.id) === message) this.delete(message);
    const groups = new Set<Group>();
    for (const [message, progress] of saved) {
      if (progress !== undefined) groups.add(this.add(Object.assign(message, progress)));
      else {
        message.isUndone = true;
        this.sent.forget(this.deduplicationKeyOf(message), message);
      }
    }
    for (const group of groups) {
      const inOrder = [...group.messages].sort((a, b) => (a.sequence < b.sequence ? -1 : 1));
      this.schedule(Object.assign(group, { messages: new Set(inOrder) }));
    }
  }

  wake(): void {
    for (const waiter of this.waiters) waiter();
    this.waiters.clear();
  }

  private add(message: Message): Group {
    this.beforeChange?.(this, message, true);
    const group = this.groups.get(this.groupOf(message)) ?? { messages: new Set() };
    this.groups.set(this.groupOf(message), group);
    this.messages.set(message.id, message);
    if (group.messages.add(message).size === 1) this.schedule(group);
    return group;
  }

  private unlink(message: Message): Group {
    this.beforeChange?.(this, message);
    const group = this.groups.get(this.groupOf(message)) as Group;
    this.messages.delete(message.id);
    group.messages.delete(message);
    if (group.messages.size === 0) this.groups.delete(this.groupOf(message));
    return group;
  }

  /** The messages that have been delivered are always the first of their group. */
  private schedule(group: Group): void {
    if (group.slot !== undefined) group.slot.item = undefined;
    let at: number | undefined;
    for (const { visibleAt, receivedAt } of group.messages) {
      if (at !== undefined && receivedAt === undefined) break;
      at = Math.max(at ?? 0, visibleAt);
    }
    if (at === undefined) return;
    group.slot = this.due.add(at, group);
    this.wake();
  }

  private deduplicationKeyOf({ groupId, deduplicationId }: MessageContent): string {
    return `${this.attributes.get('DeduplicationScope') === 'messageGroup' ? groupId : ''} ${deduplicationId}`;
  }

  private groupOf({ id, groupId }: Message): string {
    return this.isFifo ? (groupId as string) : id;
  }

  private hasExpired({ sentAt, purgeAt = Infinity }: Message, now: number): boolean {
    return now >= purgeAt || now >= sentAt + this.number('MessageRetentionPeriod') * SECOND;
  }
}

export const stateOf = ({ visibleAt, receivedAt }: Message, now: number): 'visible' | 'delayed' | 'in-flight' =>
  visibleAt <= now ? 'visible' : receivedAt === undefined ? 'delayed' : 'in-flight';
