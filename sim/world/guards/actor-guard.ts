/**
 * Keeps the mistakes of custom actors from causing a pass. The nodes of one role share a guard.
 *
 * Every payload is copied, so a run does not depend on which messages are inspected or on whether it is recorded. The
 * inspections only find advice.
 */
import { isObject } from '../../base/objects.ts';
import { sourceLine } from '../../base/source-line.ts';
import { CallError } from '../call-error.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import type { HandlerStep } from '../compiled-actor.ts';
import { ForgottenWaits } from './forgotten-waits.ts';
import type { Node } from '../node.ts';
import type { Op } from '../op.ts';
import { type PayloadCopier } from './payload-copier.ts';
import { MessageSample } from './shared-memory.ts';
import { hasPrivateFields } from './user-objects.ts';
import type { World } from '../world.ts';

/** The number of reads of the state that get a stack trace, once the reply of a flow has shared memory. */
const TRACED_READS = 64;

/** The samples of a role by message. Consecutive messages often have the same name. */
class Samples {
  readonly all = new Map<string, MessageSample>();
  private lastName = '';
  private last: MessageSample | undefined = undefined;

  of(message: string): MessageSample {
    if (message === this.lastName && this.last !== undefined) return this.last;
    let sample = this.all.get(message);
    if (sample === undefined) this.all.set(message, (sample = new MessageSample()));
    this.lastName = message;
    return (this.last = sample);
  }
}

export const returnedRejection = (role: string, message: string): string =>
  `the handler of ${message} in ${role} returns reject(…), which its caller takes for a result: throw it`;

export class ActorGuard {
  /** Set if an actor extends a model. Nothing is then reported about the model's own code. */
  extendsModel = false;
  private readonly world: World;
  private readonly role: string;
  private readonly copier: PayloadCopier;
  private readonly requests = new Samples();
  private readonly replies = new Samples();
  readonly waits: ForgottenWaits;
  private readsToTrace = 0;
  private lastRead: Error | undefined = undefined;
  /** The classes whose instances were written to a disk, each with its warning if it has one. */
  private readonly storedClasses = new Map<unknown, ActorWarning[]>();
  /** V8 would allocate a function literal in the old generation, where it keeps a finished world alive. */
  readonly flatten = this.publicFieldsOf.bind(this);

  constructor(world: World, role: string, copier: PayloadCopier) {
    this.world = world;
    this.role = role;
    this.copier = copier;
    this.waits = new ForgottenWaits(world.guards.traces);
  }

  /** Returns the copy to send. The actor's code must be on the stack. */
  payload<T>(node: Node, message: string, payload: T): T {
    this.world.guards.probe?.acted(node, `sends ${message}`, payload);
    if (!isObject(payload)) return payload;
    const { copier } = this;
    const copy = copier.copy(payload);
    const sample = this.requests.of(message);
    if (sample.isDue(copier.objects) && sample.inspect(payload, node.state, copier)) sample.site = new Error(message);
    return copy;
  }

  /** Returns the copy of a reply or a rejection. `step` is the handler, unless that is a flow. */
  reply<T>(node: Node, message: string, own: T, step?: HandlerStep): T {
    const { probe } = this.world.guards;
    const reply = probe === undefined ? own : probe.replied(node, message, own);
    if (!isObject(reply)) return reply;
    const { copier } = this;
    const copy = copier.copy(reply);
    const sample = this.replies.of(message);
    const read = step === undefined && this.readsToTrace > 0 ? this.lastRead : undefined;
    if (sample.isDue(copier.objects) && sample.inspect(reply, node.state, copier)) {
      sample.step = step;
      if (step === undefined) this.readsToTrace += TRACED_READS;
    }
    if (sample.shared !== undefined) sample.site ??= read;
    return copy;
  }

  /** Like `reply`, for the result of a handler. */
  result<T>(node: Node, message: string, result: T, step?: HandlerStep): T {
    // An async node's handler is checked where its line is known.
    if (result instanceof CallError && result.kind === 'rejected' && !this.extendsModel && node.eventLoop === undefined)
      this.world.guards.noteMisuse(node, `reply to ${message}`, returnedRejection(this.role, message), undefined);
    return this.reply(node, message, result, step);
  }

  /** Returns the copy of a disk record. As with `structuredClone`, a class instance keeps only its public fields. */
  stored<T>(node: Node, record: T): T {
    this.world.guards.probe?.acted(node, 'writes to its disk', record);
    return this.copier.copy(record, this.flatten);
  }

  private publicFieldsOf(instance: object): object {
    const type = instance.constructor;
    if (!this.storedClasses.has(type)) {
      const text = `${this.role} writes a ${type.name} to its disk, which drops the private fields: write plain data`;
      const warning = actorWarning('private-fields', `${this.role}: ${type.name}`, sourceLine(new Error(text)), text);
      this.storedClasses.set(type, hasPrivateFields(instance) ? [warning] : []);
    }
    return { ...instance };
  }

  /** Called when a flow uses the state. A flow has left the stack when its reply is sent, so its last use is the source. */
  stateRead(): void {
    if (this.readsToTrace === 0) return;
    this.readsToTrace--;
    this.lastRead = new Error('a read of the state');
  }

  /** Expects that the actor waits for `op`, which the function `name` has created from `parts`. */
  expectWait(op: Op<unknown>, name: string, parts?: readonly unknown[]): void {
    if (parts !== undefined) this.waits.handOver(parts);
    this.waits.add(op, name, this.world.runningFlow);
  }

  forgottenWaits(): readonly ActorWarning[] {
    const { role } = this;
    const forgotten = this.waits.list().map(({ op, name, site }) => {
      const effect = op.isNew ? 'it has no effect' : 'its result and its failure are lost';
      const text = `${role} calls ${name}() without yield*, so ${effect}: write yield* before it, in a flow`;
      return actorWarning('missing-yield', `${role}: ${name}`, sourceLine(site), text);
    });
    return this.ofUser(forgotten);
  }

  advice(): readonly ActorWarning[] {
    const shared = [...this.sharing(this.requests, 'payload of'), ...this.sharing(this.replies, 'reply to')];
    return this.ofUser([...shared, ...[...this.storedClasses.values()].flat()]);
  }

  private ofUser(all: readonly ActorWarning[]): readonly ActorWarning[] {
    return all.filter(({ source }) => source !== undefined || !this.extendsModel);
  }

  private sharing({ all }: Samples, kind: string): readonly ActorWarning[] {
    return [...all].flatMap(([message, sample]) => {
      if (sample.shared === undefined) return [];
      const advice = sample.isInstance
        ? 'A class instance cannot be copied, so the verdicts may be wrong: send plain data'
        : 'Orrery sent a copy, as a network would: use copyOf to make that explicit';
      const text = `the ${kind} ${message} shares memory with ${sample.shared} of ${this.role}. ${advice}`;
      return actorWarning('shared-payload', `${this.role}: ${kind} ${message}`, sample.source(), text);
    });
  }
}

/** Returns `op`. If the node runs a custom actor, it is a mistake not to wait for it. */
export function awaited<T extends Op<unknown>>({ guard }: Node, name: string, op: T, parts?: readonly unknown[]): T {
  guard?.expectWait(op, name, parts);
  return op;
}
