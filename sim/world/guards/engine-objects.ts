/** The objects of the engine that the state or a message of a custom actor may hold. */
import { current, isDraft } from 'immer';
import { isObject } from '../../base/objects.ts';
import type { CopyRules } from '../../base/values/copier.ts';
import { Snapshots } from '../../base/values/snapshots.ts';
import { RandomStream } from '../../random/stream.ts';
import type { NodeRef } from '../actors/actor.ts';
import { CallError } from '../calls/call-error.ts';
import { NodeClock } from '../nodes/node-clock.ts';
import type { Node } from '../nodes/node.ts';
import { Op } from '../flows/op.ts';
import { untracked } from '../recording/write-tracker.ts';

type Nodes = readonly { readonly ref: NodeRef }[];

/** A `NodeRef` keeps its identity, so that `===` works on it. */
export const isNodeRef = (value: Partial<NodeRef>, nodes: Nodes): boolean =>
  typeof value.index === 'number' && nodes[value.index]?.ref === value;

/** An actor may keep its context, or a part of it, in its state. These objects lead to the whole world. */
export const isEngineObject = (value: object, node: Node): boolean =>
  value === node.ctx ||
  value === node ||
  value === node.world ||
  value === node.used.disk ||
  value === node.load ||
  value instanceof NodeClock ||
  value instanceof RandomStream ||
  value instanceof Op;

export const snapshotsOf = (node: Node): Snapshots =>
  new Snapshots({ guards: node.world.guards, isOmitted: (value) => isEngineObject(value, node) });

const withoutProxy = (value: object): object => (isDraft(value) ? current(value) : untracked(value));

export class EngineCopyRules implements CopyRules {
  readonly unwrapped: CopyRules['unwrapped'];
  private readonly nodes: Nodes;

  /** Only a recorded run has proxies. */
  constructor(nodes: Nodes, isRecorded: boolean) {
    this.nodes = nodes;
    this.unwrapped = isRecorded ? withoutProxy : undefined;
  }

  keepsIdentity(value: object): boolean {
    return isNodeRef(value, this.nodes);
  }

  copyOwn(error: object, copy: (part: unknown) => unknown): object | undefined {
    if (!(error instanceof CallError)) return undefined;
    const { kind, code, message, definite, detail } = error;
    return isObject(detail) ? new CallError(kind, code, message, definite, copy(detail)) : error;
  }
}
