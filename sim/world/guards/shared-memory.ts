/** Inspects a sample of the messages of one type for objects that are also in the sender's state. */
import { isObject } from '../../base/objects.ts';
import { isPlainRecord } from '../../base/same-data.ts';
import { sourceLine } from '../../base/source-line.ts';
import type { HandlerStep } from '../compiled-actor.ts';
import { type PayloadCopier } from './payload-copier.ts';

/** The first messages are all inspected, and later ones at intervals that grow by this factor. */
const FIRST_MESSAGES = 4;
/** A payload with more objects than any before it is inspected too, this many times. It often comes from a rare branch. */
const LARGER_PAYLOADS = 4;
/** An inspection reads the newest items of each container, and a limited number of containers. */
const MAX_ITEMS = 64;
const MAX_CONTAINERS = 200;

export class MessageSample {
  /** The field of the state in which an object of a payload was found, such as `state.log`. */
  shared: string | undefined = undefined;
  /** Set if that object is a class instance, which the receiver gets as it is. */
  isInstance = false;
  site: Error | undefined = undefined;
  /** The step that returns the payload, if it is a reply. */
  step: HandlerStep | undefined = undefined;
  private sent = 0;
  private next = 1;
  private mostObjects = 0;
  private larger = 0;
  /** The objects of earlier payloads stay, because a sender may store a payload after it has sent it. */
  private readonly originals = new Set<object>();

  /** Counts a message with this number of objects, and returns whether to inspect it. */
  isDue(objects: number): boolean {
    if (++this.sent < this.next && objects <= this.mostObjects) return false;
    if (this.sent >= this.next) this.next = this.sent < FIRST_MESSAGES ? this.sent + 1 : this.sent * FIRST_MESSAGES;
    else this.larger++;
    this.mostObjects = this.larger < LARGER_PAYLOADS ? Math.max(objects, this.mostObjects) : Infinity;
    return this.shared === undefined;
  }

  /** Returns whether this payload or an earlier one shares an object with the state. */
  inspect(payload: unknown, state: unknown, copier: PayloadCopier): boolean {
    if (!isObject(state)) return false;
    copier.collect(payload, this.originals);
    if (this.originals.has(state)) this.shared = 'the state';
    const fields = Object.keys(state).slice(-MAX_CONTAINERS);
    const values = fields.map((field) => (state as Record<string, unknown>)[field]);
    for (let i = 0; i < values.length && this.shared === undefined; i++) {
      const value = values[i];
      if (!isObject(value)) continue;
      if (this.originals.has(value)) {
        this.shared = `state.${fields[i]}`;
        this.isInstance = copier.copy(value) === value;
      } else if (values.length < MAX_CONTAINERS) {
        for (const item of itemsOf(value).slice(-MAX_ITEMS).filter(isObject)) {
          values.push(item);
          fields.push(fields[i] as string);
        }
      }
    }
    return this.shared !== undefined;
  }

  /** Call it only after the run, because it may call the step. */
  source(): string | undefined {
    return sourceLine(this.site ?? (this.step && siteInside(this.step)));
  }
}

function itemsOf(value: object): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return [...value.values()];
  return isPlainRecord(value) ? Object.values(value) : [];
}

/** A step has left the stack when its reply is sent. This calls it with arguments that throw at their first use. */
function siteInside(step: HandlerStep): Error | undefined {
  let site: Error | undefined;
  const stop = (): never => {
    throw (site ??= new Error('the first line of a step'));
  };
  const trap = new Proxy({}, { get: stop, set: stop, ownKeys: stop });
  try {
    step(trap, trap, trap as never);
  } catch {
    // The trap has recorded the stack.
  }
  return site;
}
