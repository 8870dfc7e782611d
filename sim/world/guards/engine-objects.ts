/** An actor may keep its context, or a part of it, in its state. These objects lead to the whole world. */
import { RandomStream } from '../../random/stream.ts';
import { NodeClock } from '../node-clock.ts';
import type { Node } from '../node.ts';
import { Op } from '../op.ts';

export const isEngineObject = (value: object, node: Node): boolean =>
  value === node.ctx ||
  value === node ||
  value === node.world ||
  value === node.used.disk ||
  value === node.load ||
  value instanceof NodeClock ||
  value instanceof RandomStream ||
  value instanceof Op;
