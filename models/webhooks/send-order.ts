/**
 * Finds the next event of a webhook sender without scanning its backlog: the oldest that is due and not being sent. It
 * is derived from the sender's state and is not part of it, so it is neither recorded nor digested.
 */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/index.ts';

type Pending = ReadonlyMap<string, { readonly key: string; readonly due: Micros }>;

interface Slot {
  readonly id: string;
  readonly position: number;
  /** The events of one group are sent one at a time, in order. */
  readonly group: string;
  due: Micros;
}

function insert(slots: Slot[], slot: Slot, by: 'position' | 'due'): void {
  const at = partitionPoint(slots, (other) => other[by] <= slot[by]);
  slots.splice(at, 0, slot);
}

export class SendOrder {
  /** The events that are being sent, by id. */
  readonly underWay = new Map<string, Slot>();
  private readonly isOrdered: boolean;
  /** The ids that were accepted since the last `take`. One that could not be stored is not pending. */
  private readonly accepted: Set<string>;
  private readonly groups = new Map<string, Slot[]>();
  /** The first event of each group is under way or in one of these lists, which are sorted by `due` and by `position`. */
  private readonly waiting: Slot[] = [];
  private readonly ready: Slot[] = [];
  private count = 0;

  constructor(pending: Pending, isOrdered: boolean) {
    this.accepted = new Set(pending.keys());
    this.isOrdered = isOrdered;
  }

  accept(id: string): void {
    this.accepted.delete(id);
    this.accepted.add(id);
  }

  /** Returns the id of the next event that `isAllowed` by its due time, which is then under way. */
  take(pending: Pending, now: Micros, isAllowed: (due: Micros) => boolean): string | undefined {
    for (const id of this.accepted) this.add(id, pending);
    this.accepted.clear();
    const { waiting, ready } = this;
    while (waiting[0] !== undefined && waiting[0].due <= now) insert(ready, waiting.shift() as Slot, 'position');
    const at = ready.findIndex(({ due }) => isAllowed(due));
    if (at < 0) return undefined;
    const slot = (at === 0 ? ready.shift() : ready.splice(at, 1)[0]) as Slot;
    this.underWay.set(slot.id, slot);
    return slot.id;
  }

  /** Notes that a call has ended. Its event waits for a retry if it is still pending. */
  ended(id: string, pending: Pending): void {
    const { group } = this.underWay.get(id) as Slot;
    const slots = this.groups.get(group) as Slot[];
    this.underWay.delete(id);
    if (!pending.has(id)) slots.shift();
    if (slots[0] === undefined) this.groups.delete(group);
    else this.schedule(slots[0], pending);
  }

  /** Reads the due times again, after those of events that are not under way have changed. */
  reschedule(pending: Pending): void {
    for (const slot of [...this.ready.splice(0), ...this.waiting.splice(0)]) this.schedule(slot, pending);
  }

  private add(id: string, pending: Pending): void {
    const event = pending.get(id);
    if (event === undefined) return;
    const slot = { id, position: this.count++, group: this.isOrdered ? event.key : id, due: 0 };
    if (this.groups.getOrInsert(slot.group, []).push(slot) === 1) this.schedule(slot, pending);
  }

  private schedule(slot: Slot, pending: Pending): void {
    slot.due = pending.get(slot.id)?.due as Micros;
    insert(this.waiting, slot, 'due');
  }
}
