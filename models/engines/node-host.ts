/** The host of a storage engine that runs on a node. */
import type { Context, Micros } from '../../sim/index.ts';
import { counting } from './engine-costs.ts';
import type { EngineDisk, EngineHost, EngineState } from './engine.ts';

/**
 * Adapts a node to `EngineHost`. It is a class because every operation creates one, and an object literal with getters
 * would cost 5% of the run time.
 */
export class NodeHost<S extends EngineState> implements EngineHost<S> {
  readonly disk: EngineDisk;
  readonly update: EngineHost<S>['update'];
  private readonly ctx: Context<{ engine: S }>;

  constructor(ctx: Context<{ engine: S }>) {
    this.ctx = ctx;
    this.disk = ctx.disk;
    this.update = (recipe) => counting(ctx, recipe);
  }

  get state(): S {
    return this.ctx.state.engine;
  }

  get now(): Micros {
    return this.ctx.clock.wall;
  }

  note(text: string): void {
    this.ctx.note(text);
  }
}
