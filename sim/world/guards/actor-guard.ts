/** Keeps the mistakes of custom actors from causing a pass. The nodes of one role share a guard. */
import { isObject } from '../../base/objects.ts';
import { sourceLine } from '../../base/source-line.ts';
import type { Instances } from '../../base/values/copier.ts';
import { builtInTypeOf, classNameOf, extendsContainer } from '../../base/values/kinds.ts';
import { partsOf, placeText } from '../../base/values/paths.ts';
import { CallError } from '../calls/call-error.ts';
import { asyncTraitsOf } from '../event-loop.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import { ForgottenWaits } from './forgotten-waits.ts';
import type { Node } from '../nodes/node.ts';
import type { Op } from '../flows/op.ts';
import type { World } from '../world.ts';

export const functionText = (place: string): string =>
  `${place} is a function, which cannot leave the node's memory: call it, or use plain data`;

export const returnedRejection = (role: string, message: string): string =>
  `the handler of ${message} in ${role} returns reject(…), which its caller takes for a result: throw it`;

function remedyFor(uncopied: object): string {
  const type = builtInTypeOf(uncopied);
  if (type === 'Generator') return 'a handler that waits belongs in `flows`';
  return type === 'Object' || extendsContainer(uncopied)
    ? 'give the class a toJSON(), or use plain data'
    : 'use plain data';
}

export class ActorGuard {
  /** Set if an actor extends a model. Nothing is then reported about the model's own code. */
  extendsModel = false;
  /** By the number of a message, whether a node of the role has received it. */
  readonly received: boolean[] = [];
  /** The messages for which the role's async nodes have listed a handler. */
  readonly listened = new Set<string>();
  private readonly world: World;
  private readonly role: string;
  readonly waits: ForgottenWaits;

  constructor(world: World, role: string) {
    this.world = world;
    this.role = role;
    this.waits = new ForgottenWaits(world.guards.traces);
  }

  /** Returns the copy to send. The actor's code must be on the stack. */
  payload<T>(node: Node, message: string, payload: T): T {
    this.world.guards.probe?.acted(node, `sends ${message}`, payload);
    return this.copy(node, payload, 'cloned', 'the message', message);
  }

  /** Returns the copy of a reply or a rejection. */
  reply<T>(node: Node, message: string, own: T): T {
    const { probe } = this.world.guards;
    const reply = probe === undefined ? own : probe.replied(node, message, own);
    return this.copy(node, reply, 'cloned', 'the reply to', message);
  }

  /** Like `reply`, for the result of a handler. */
  result<T>(node: Node, message: string, result: T): T {
    // An async node's handler is checked where its line is known.
    if (result instanceof CallError && result.kind === 'rejected' && !this.extendsModel && node.eventLoop === undefined)
      this.world.guards.noteMisuse(node, `reply to ${message}`, returnedRejection(this.role, message), undefined);
    return this.reply(node, message, result);
  }

  /** Returns the copy of a disk record. */
  stored<T>(node: Node, record: T): T {
    this.world.guards.probe?.acted(node, 'writes to its disk', record);
    return this.copy(node, record, 'flattened', 'a record on', 'the disk');
  }

  private copy<T>(node: Node, value: T, instances: Instances, kind: string, name: string): T {
    if (!isObject(value) && typeof value !== 'function') return value;
    const { copier } = this.world.guards;
    // An async node has already copied its data, and has put it in an envelope.
    if (asyncTraitsOf(node) !== undefined) return copier.copy(value, instances === 'cloned' ? 'kept' : instances);
    const copy = copier.copy(value, instances);
    if (copier.hasFunction || copier.uncopied.length > 0) this.noteUncopied(node, value, kind, name, new Error(name));
    return copy;
  }

  /**
   * Notes the parts that the last copy of `value` lacks, as mistakes. `kind` and `name` describe it, as in `the message` and `vote`.
   * The functions and promises of a class instance are a part of its behaviour, which no network carries.
   */
  noteUncopied(node: Node, whole: unknown, kind: string, name: string, site: Error | undefined): void {
    const { guards } = this.world;
    const uncopied = new Set<unknown>(guards.copier.uncopied);
    for (const { path, value, isInInstance } of partsOf(whole)) {
      const place = placeText(path, `${kind} ${name}`);
      if (typeof value === 'function' && !isInInstance && !path.endsWith('.toJSON'))
        guards.noteMisuse(node, `a function in ${kind}`, functionText(place), site);
      if (!isObject(value) || !uncopied.has(value) || (isInInstance && builtInTypeOf(value) === 'Promise')) continue;
      const type = classNameOf(value);
      const text = `${place} is a ${type}, whose private state cannot leave the memory of ${this.role}: ${remedyFor(value)}`;
      guards.noteMisuse(node, type, text, site, 'private-fields');
    }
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
    return forgotten.filter(({ source }) => source !== undefined || !this.extendsModel);
  }
}

/** Returns `op`. If the node runs a custom actor, it is a mistake not to wait for it. */
export function awaited<T extends Op<unknown>>({ guard }: Node, name: string, op: T, parts?: readonly unknown[]): T {
  guard?.expectWait(op, name, parts);
  return op;
}
