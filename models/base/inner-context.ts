/** A view of a node's context for a sub-component whose state is nested in the actor's state. */
import type { Context } from '../../sim/index.ts';

/** Exposes the context operations that need no timer, with `state` and `update` narrowed to the nested state. */
class InnerContext<S, T> {
  private readonly ctx: Context<S>;
  private readonly partOf: (state: S) => T;

  constructor(ctx: Context<S>, partOf: (state: S) => T) {
    this.ctx = ctx;
    this.partOf = partOf;
  }

  get self() {
    return this.ctx.self;
  }

  get clock() {
    return this.ctx.clock;
  }

  get narrator() {
    return this.ctx.narrator;
  }

  get random() {
    return this.ctx.random;
  }

  get state(): T {
    return this.partOf(this.ctx.state);
  }

  update<R>(recipe: (state: T) => R): R {
    return this.ctx.update((state) => recipe(this.partOf(state)));
  }

  note(text: string): void {
    this.ctx.note(text);
  }

  send(...args: Parameters<Context['send']>): void {
    this.ctx.send(...args);
  }

  call(...args: Parameters<Context['call']>): unknown {
    return this.ctx.call(...args);
  }

  forward(...args: Parameters<Context['forward']>): unknown {
    return this.ctx.forward(...args);
  }

  sleep(...args: Parameters<Context['sleep']>): unknown {
    return this.ctx.sleep(...args);
  }

  work(...args: Parameters<Context['work']>): unknown {
    return this.ctx.work(...args);
  }

  all(...args: Parameters<Context['all']>): unknown {
    return this.ctx.all(...args);
  }

  count(...args: Parameters<Context['count']>): void {
    this.ctx.count(...args);
  }
}

export type Inner<T> = Pick<Context<T>, keyof InnerContext<unknown, T>>;

export const innerContext = <S, T>(ctx: Context<S>, partOf: (state: S) => T): Inner<T> =>
  new InnerContext(ctx, partOf) as unknown as Inner<T>;
