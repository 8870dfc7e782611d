/** What a service does about an event: a function, or an errand, which is work and the calls that a server would make for it. */
import {
  checkOptions,
  compile,
  type Context,
  type Distribution,
  type Flow,
  type OptionFields,
} from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import type { DownstreamCall } from '../server/server-options.ts';
import type { Guarded } from '../server/server-state.ts';
import type { DecidedEvent } from './command-server.ts';
import type { Followed } from './followed.ts';
import type { StoredEvent } from './stored-event.ts';

export interface ReactorState extends Guarded {
  followed: Followed;
  /** With `remembers: 'first'`: ids of the events that are checkpointed but still being processed. Absent while there are none. */
  unfinished?: string[];
}

export type ReactorContext = Context<ReactorState>;

/** What is done about an event, and what came of it. A CallError that it throws has it tried again. */
export type Reaction = (event: StoredEvent, ctx: ReactorContext) => Flow<readonly Omit<DecidedEvent, 'personal'>[]>;

export interface Errand {
  /** What it takes of the CPU. Default 1 ms. */
  readonly service?: Distribution;
  /** Whom it asks, as a server does, under the event's name. Default nobody. */
  readonly calls?: readonly DownstreamCall[];
  /** The type of the event that comes of it. Default: none. */
  readonly appends?: string;
}

const ERRAND_OPTIONS: OptionFields<Errand> = { service: true, calls: true, appends: true };

/** Makes reactions of errands. Holds options only. */
export class Errands {
  private readonly downstreams: Downstream<ReactorState>[] = [];
  private places = 0;

  /** Throws ConfigError. */
  reaction(errand: Errand, where: string): Reaction {
    checkOptions(errand, ERRAND_OPTIONS, where);
    const { calls = [], appends } = errand;
    const service = compile(errand.service ?? '1ms', `${where}.service`);
    const downstream = new Downstream<ReactorState>(calls, false, this.places, `${where}.calls`);
    this.places += calls.length;
    this.downstreams.push(downstream);
    return function* ({ id, stream, data }, ctx) {
      yield* ctx.work(service.sample(ctx.random));
      const value = typeof data === 'string' || typeof data === 'number' ? { value: data } : {};
      const payload: ComponentRequest = { op: 'do', operation: id, key: stream, ...value };
      const made = downstream.make({ payload, expires: Infinity, asked: true }, ctx);
      if (made !== undefined) yield* made;
      return appends === undefined ? [] : [{ type: appends }];
    };
  }

  /** What their calls remember. */
  initial({ clock }: Pick<ReactorContext, 'clock'>): Guarded {
    if (!this.downstreams.some(({ isGuarded }) => isGuarded)) return {};
    const guards = this.downstreams.map((downstream) => downstream.init());
    const states = guards.flatMap((guard) => guard.states);
    const sticks = guards.some(({ preferred }) => preferred !== undefined);
    return {
      guard: { booted: clock.monotonic, nextCall: 0, states, ...(sticks ? { preferred: states.map(() => 0) } : {}) },
    };
  }
}
