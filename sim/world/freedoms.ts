/**
 * The freedoms of the platform that a run takes beside its faults, such as the cut of a body or a repeated request.
 * A run that may take only the first k of them has the same past, so a bisection finds one that a failure needs.
 */
import type { Micros } from '../base/time.ts';
import { RandomStream } from '../random/stream.ts';
import type { Node } from './nodes/node.ts';

export interface Freedom {
  readonly at: Micros;
  readonly node: string;
  /** A sentence about the node, without its subject. */
  readonly text: string;
}

export class Freedoms {
  readonly taken: Freedom[] = [];
  /** The number of freedoms that the run may take. */
  limit = Infinity;
  /** The scenario's own duration, which no extension changes. */
  duration: Micros = 0;
  /** The end of the last period in which a tab is hidden. Deadlines count from then, as from the end of a fault. */
  hiddenUntil: Micros = 0;
  private readonly streams = new Map<string, RandomStream>();

  get areLeft(): boolean {
    return this.taken.length < this.limit;
  }

  /** Records a freedom, and returns false if the run may not take it. */
  take({ id, world }: Node, text: string): boolean {
    return this.areLeft && this.taken.push({ at: world.now, node: id, text }) > 0;
  }

  /** Each kind has its own stream on each node, so that it shifts no other random value. */
  random({ id, world }: Node, kind: string): RandomStream {
    const name = `${kind}/${id}`;
    return this.streams.getOrInsertComputed(name, () => new RandomStream(world.seed, name));
  }

  redraw(salt: number): void {
    for (const stream of this.streams.values()) stream.redraw(salt);
  }
}
