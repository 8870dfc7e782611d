/**
 * The ways to handle an event: a custom function, or a task that spends CPU time and calls other services as a server
 * would.
 */
import {
  checkOptions,
  compile,
  type Context,
  type Distribution,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import type { DownstreamCall } from '../server/server-options.ts';
import type { Guarded } from '../server/server-state.ts';
import type { DecidedEvent } from './command-server.ts';
import type { SubscriptionPosition } from './subscription-position.ts';
import type { StoredEvent } from './stored-event.ts';

export interface ReactorState extends Guarded {
  followed: SubscriptionPosition;
  /**
   * With `checkpoint: 'first'`, the ids of the events that are checkpointed but still being processed. Absent while
   * there are none.
   */
  unfinished?: string[];
}

/** The context that a custom reaction receives. */
export type ReactorContext = Context<ReactorState>;

/** Handles an event and returns the events to append to its stream. If it throws a CallError, it is retried. */
export type Reaction = (event: StoredEvent, ctx: ReactorContext) => Flow<readonly Omit<DecidedEvent, 'personal'>[]>;

/** A declarative reaction: spend CPU time, call other services, then append an event. */
export interface ReactionTask {
  /**
   * The CPU time to handle the event.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The downstream calls to make, as in a server. They use the event's id as their idempotency key.
   * @defaultValue None.
   */
  readonly calls?: readonly DownstreamCall[];
  /**
   * The type of the event to append afterwards.
   * @defaultValue No event.
   */
  readonly appends?: string;
}

const TASK_OPTIONS: OptionFields<ReactionTask> = {
  serviceTime: true,
  calls: true,
  appends: true,
};

/** Converts tasks to reactions. It holds only options, no state. */
export class ReactionTasks {
  private readonly downstreams: Downstream<ReactorState>[] = [];
  private places = 0;
  private pools = 0;

  /** @throws ConfigError if the task is invalid. */
  reaction(given: ReactionTask, where: string): Reaction {
    const task = checkOptions(given, TASK_OPTIONS, where);
    const { calls = [], appends } = task;
    const serviceTime = compile(task.serviceTime ?? '1ms', `${where}.serviceTime`);
    const downstream = new Downstream<ReactorState>(calls, false, this.places, `${where}.calls`, this.pools);
    const { states, pools = [] } = downstream.init();
    this.places += states.length;
    this.pools += pools.length;
    this.downstreams.push(downstream);
    return function* ({ id, stream, data }, ctx) {
      yield* ctx.work(serviceTime.sample(ctx.random));
      const value = typeof data === 'string' || typeof data === 'number' ? { value: data } : {};
      const payload: ComponentRequest = { op: 'do', operation: id, key: stream, ...value };
      const made = downstream.make({ payload, expires: Infinity, asked: true }, ctx);
      if (made !== undefined) yield* made;
      return appends === undefined ? [] : [{ type: appends }];
    };
  }

  /** Returns the initial state of the resilience policies of the downstream calls. */
  initial({ clock }: Pick<ReactorContext, 'clock'>): Guarded {
    if (!this.downstreams.some(({ isGuarded }) => isGuarded)) return {};
    const guards = this.downstreams.map((downstream) => downstream.init());
    const states = guards.flatMap((guard) => guard.states);
    const pools = guards.flatMap((guard) => guard.pools ?? []);
    const sticks = guards.some(({ preferred }) => preferred !== undefined);
    return {
      guard: {
        booted: clock.monotonic,
        nextCall: 0,
        states,
        ...(sticks ? { preferred: states.map(() => 0) } : {}),
        ...(pools.length === 0 ? {} : { pools }),
      },
    };
  }
}
