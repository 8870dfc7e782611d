/**
 * The hot fields of all nodes, as a struct of arrays. Large runs are limited by memory access, and a typical event then
 * never loads the node object: a column for 10,000 nodes fits in the CPU cache, but the nodes do not.
 */
import type { CompiledActor } from '../actors/compiled-actor.ts';
import type { Context } from '../actors/context.ts';

/** Flags for nodes that need a slower path. This one means that the node is paused. */
export const PAUSED = 1;
/** Arriving messages cannot be handled immediately. */
export const NOT_PROMPT = 2;
/** A check reads the node's state after each event. */
export const WATCHED = 4;
/** The node's timers do not run at the rate of true time. */
export const SKEWED = 8;

export class NodeColumns {
  readonly states: unknown[] = [];
  readonly contexts: Context<unknown>[] = [];
  readonly actors: CompiledActor[] = [];
  marks = new Uint8Array(64);

  add(index: number, actor: CompiledActor, context: Context<unknown>): void {
    // Keep the arrays free of holes, whatever the order in which nodes are added.
    while (this.states.length <= index) {
      this.states.push(undefined);
      this.contexts.push(context);
      this.actors.push(actor);
    }
    this.contexts[index] = context;
    this.actors[index] = actor;
    this.ensureCapacity(index);
  }

  mark(index: number, mark: number, on: boolean): void {
    this.ensureCapacity(index);
    const marks = this.marks[index] as number;
    this.marks[index] = on ? marks | mark : marks & ~mark;
  }

  private ensureCapacity(index: number): void {
    if (index < this.marks.length) return;
    const marks = new Uint8Array(Math.max(index + 1, this.marks.length * 2));
    marks.set(this.marks);
    this.marks = marks;
  }
}
