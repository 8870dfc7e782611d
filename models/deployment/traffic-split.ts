/**
 * Divides requests between versions by weight, and counts what becomes of them: what a service mesh or an ingress does for a release. It takes any message, so it stands
 * before balancers, servers and stores alike.
 *
 * Weights alone send each request wherever the draw falls, so a user sees both versions in turn. With `sessionOf` a session stays where it is while weights stay, and changes
 * sides once while they grow. *Testers* have a side of their own (A/B). A *mirrored* request goes to its side as ever, and a copy of it to another one, for whose answer nobody waits.
 */
import {
  byName,
  CallError,
  checkOptions,
  ConfigError,
  defineActor,
  oneOf,
  parsePeriod,
  reject,
  s,
  withFunctions,
} from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { murmur3 } from '../hashing/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { Answers } from './canary-analysis.ts';
import { keep, lastKept } from './durable-value.ts';

type AboutRequest<R> = (message: string, payload: unknown) => R;

/** `weights`, `testers` and `mirror` say how requests are divided until somebody says otherwise. Default: all go to the first side. */
export interface TrafficSplitOptions extends Partial<TrafficRoute> {
  /** Where requests can go, by name. */
  readonly sides: Readonly<Record<string, NodeRef>>;
  /** Whose request it is; '' for nobody's. Default: requests belong to nobody. */
  readonly sessionOf?: AboutRequest<string>;
  /** Whether a request is one of a tester's: a header, a cookie. Default: none is. */
  readonly isTester?: AboutRequest<boolean>;
  /** What a copy says; undefined: there is none. Default: the same, whatever it does. */
  readonly copy?: AboutRequest<unknown>;
  /** How long a request may take; above 0. Default 1 s. */
  readonly deadline?: Duration;
  /** An answer that takes longer counts as a failure; above 0. Default: any answer in time is good. */
  readonly late?: Duration;
}

const OPTIONS: OptionFields<TrafficSplitOptions> = {
  sides: 'where requests can go, by name',
  weights: true,
  testers: true,
  mirror: true,
  sessionOf: true,
  isTester: true,
  copy: true,
  deadline: true,
  late: true,
};

export interface TrafficRoute {
  /** By side, relative to each other; a side that is not named gets nothing. */
  readonly weights: Readonly<Record<string, number>>;
  /** The side of testers. Default: they are like everybody. */
  readonly testers?: string;
  /** The side that gets copies. Default: none. */
  readonly mirror?: string;
}

const ROUTE: OptionFields<TrafficRoute> = { weights: 'weights of sides', testers: true, mirror: true };

export interface TrafficSplitProtocol {
  /** Divides requests another way from now on, also after a crash. */
  divide(route: TrafficRoute): void;
  /** What has become of the requests that each side got, copies included. */
  traffic(request: Record<never, never>): Readonly<Record<string, Answers>>;
}

export interface TrafficSplitState {
  route: TrafficRoute;
  seen: Record<string, { served: number; failed: number }>;
}

type SplitContext = Context<TrafficSplitState>;

const FILE = 'route';
const ABOUT = 'a function of a message and its payload';

/** The actor. Counters: forwarded, mirrored. Throws ConfigError. */
export function trafficSplit<P = ComponentProtocol>(
  options: TrafficSplitOptions,
): Actor<TrafficSplitState, TrafficSplitProtocol & P> {
  checkOptions(options, OPTIONS, 'trafficSplit');
  const desk = new SplitDesk(options);
  const initial = (route: TrafficRoute): TrafficSplitState => ({ route, seen: desk.nothingSeen() });
  const actor: Actor<TrafficSplitState, TrafficSplitProtocol> = {
    role: 'split',
    init: () => initial(desk.first),
    recover: (_disk, ctx) => initial(lastKept<TrafficRoute>(ctx, FILE) ?? desk.first),
    on: {
      traffic: ({ seen }) => Object.fromEntries(Object.entries(seen).map(([side, answers]) => [side, { ...answers }])),
    },
    flows: {
      *divide(route, ctx) {
        try {
          desk.check(route, 'route');
        } catch (error) {
          if (error instanceof ConfigError) throw reject('bad-route', error.message);
          throw error;
        }
        yield* keep(ctx, FILE, route);
        ctx.update((state) => void (state.route = route));
      },
    },
    forward: (message, payload, ctx) => desk.forward(message, payload, ctx),
    phase: ({ route }) => desk.phaseOf(route),
  };
  return defineActor(actor) as Actor<TrafficSplitState, TrafficSplitProtocol & P>;
}

/** Holds options only. */
class SplitDesk {
  readonly first: TrafficRoute;
  private readonly sides: readonly string[];
  private readonly options: TrafficSplitOptions;
  private readonly deadline: Micros;
  private readonly late: Micros;

  constructor(options: TrafficSplitOptions) {
    const { sides, testers, mirror, deadline = s(1), late } = options;
    this.options = options;
    this.sides = Object.keys(sides);
    if (this.sides.length === 0) throw new ConfigError('trafficSplit.sides', sides, 'at least one side');
    for (const field of ['sessionOf', 'isTester', 'copy'] as const)
      if (options[field] !== undefined) withFunctions(options, [field], `trafficSplit.${field}`, ABOUT);
    this.deadline = parsePeriod(deadline, 'trafficSplit.deadline');
    this.late = late === undefined ? Infinity : parsePeriod(late, 'trafficSplit.late');
    this.first = {
      weights: options.weights ?? { [this.sides[0] as string]: 1 },
      ...(testers === undefined ? {} : { testers }),
      ...(mirror === undefined ? {} : { mirror }),
    };
    this.check(this.first, 'trafficSplit');
  }

  /** Throws ConfigError. */
  check(route: TrafficRoute, where: string): void {
    checkOptions(route, ROUTE, where);
    const weights = Object.entries(route.weights);
    for (const [side, weight] of weights) {
      oneOf(side, this.sides, `${where}.weights`);
      if (!(weight >= 0 && weight < Infinity))
        throw new ConfigError(`${where}.weights.${side}`, weight, 'a number from 0 on');
    }
    if (weights.every(([, weight]) => weight === 0))
      throw new ConfigError(`${where}.weights`, route.weights, 'a weight above 0');
    for (const field of ['testers', 'mirror'] as const)
      if (route[field] !== undefined) oneOf(route[field], this.sides, `${where}.${field}`);
  }

  nothingSeen(): TrafficSplitState['seen'] {
    return byName(Object.fromEntries(this.sides.map((side) => [side, { served: 0, failed: 0 }])));
  }

  phaseOf({ weights }: TrafficRoute): string {
    return this.sides.filter((side) => (weights[side] ?? 0) > 0).join(' and ');
  }

  *forward(message: string, payload: unknown, ctx: SplitContext): Flow<unknown> {
    const { route } = ctx.state;
    const { mirror } = route;
    const side = this.sideOf(route, message, payload, ctx);
    if (mirror !== undefined && mirror !== side) {
      const copy = this.options.copy === undefined ? payload : this.options.copy(message, payload);
      if (copy !== undefined) ctx.spawn(this.mirrored(mirror, message, copy, ctx));
    }
    ctx.count('forwarded');
    return yield* this.ask(side, message, payload, ctx);
  }

  private sideOf({ weights, testers }: TrafficRoute, message: string, payload: unknown, ctx: SplitContext): string {
    const { sessionOf, isTester } = this.options;
    if (testers !== undefined && isTester?.(message, payload) === true) return testers;
    const session = sessionOf?.(message, payload) ?? '';
    const share = session === '' ? ctx.random.next() : murmur3(session) / 2 ** 32;
    const some = this.sides.filter((side) => (weights[side] ?? 0) > 0);
    let left = share * some.reduce((sum, side) => sum + (weights[side] as number), 0);
    return some.find((side) => (left -= weights[side] as number) < 0) ?? (some.at(-1) as string);
  }

  private *mirrored(side: string, message: string, payload: unknown, ctx: SplitContext): Flow {
    ctx.count('mirrored');
    try {
      yield* this.ask(side, message, payload, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  }

  private *ask(side: string, message: string, payload: unknown, ctx: SplitContext): Flow<unknown> {
    const sent = ctx.clock.monotonic;
    const ended = (isGood: boolean): void =>
      ctx.update(({ seen }) => {
        const answers = seen[side] as { served: number; failed: number };
        answers.served++;
        answers.failed += Number(!isGood);
      });
    try {
      const target = this.options.sides[side] as NodeRef;
      const reply = yield* ctx.forward(target, message, payload, { deadline: this.deadline });
      ended(ctx.clock.monotonic - sent <= this.late);
      return reply;
    } catch (error) {
      if (error instanceof CallError) ended(false);
      throw error;
    }
  }
}
