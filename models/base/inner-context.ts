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

  readonly send: Context['send'] = (to, message, payload, options) => this.ctx.send(to, message, payload, options);
  readonly call: Context['call'] = (to, message, payload, options) => this.ctx.call(to, message, payload, options);
  readonly forward: Context['forward'] = (to, message, payload, options) =>
    this.ctx.forward(to, message, payload, options);
  readonly sleep: Context['sleep'] = (duration) => this.ctx.sleep(duration);
  readonly work: Context['work'] = (amount) => this.ctx.work(amount);
  readonly all: Context['all'] = (parts) => this.ctx.all(parts);
  readonly count: Context['count'] = (name, n) => this.ctx.count(name, n);
}

export type Inner<T> = Pick<Context<T>, keyof InnerContext<unknown, T>>;

export const innerContext = <S, T>(ctx: Context<S>, partOf: (state: S) => T): Inner<T> =>
  new InnerContext(ctx, partOf) as unknown as Inner<T>;
