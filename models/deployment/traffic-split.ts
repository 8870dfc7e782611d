/**
 * A weighted traffic split between versions that counts the outcomes per side, like a service mesh or an ingress during
 * a release. It forwards any message, so it can be in front of load balancers, servers or stores.
 *
 * With weights alone, each request is routed at random, so a user sees both versions in turn. With `sessionOf`, a hash
 * pins each session to one side while the weights are unchanged, and moves it at most once as they grow. This needs no
 * state that a crash could lose.
 *
 * *Testers* can have their own side (A/B testing). A *mirrored* request is routed normally, and a copy goes to another
 * side, whose response is discarded. The copy's side effects are real unless that version writes elsewhere.
 */
import {
  byName,
  CallError,
  checkOptions,
  ConfigError,
  defineModel,
  oneOf,
  parsePeriod,
  reject,
  s,
  checkMethods,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { murmur3 } from '../hashing/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { attempt } from '../base/attempt.ts';
import type { RequestCounts } from './canary-analysis.ts';
import { writeDurable, readDurable } from './durable-value.ts';

type AboutRequest<R> = (message: string, payload: unknown) => R;

/**
 * The options of `trafficSplit`. `weights`, `testers` and `mirror` set the initial route. By default, all requests go
 * to the first side.
 */
export interface TrafficSplitOptions extends Partial<TrafficRoute> {
  /** The destinations of requests, by name. */
  readonly sides: Readonly<Record<string, NodeRef>>;
  /**
   * Returns the session id of a request, or `''` if it has none.
   * @defaultValue Requests have no sessions.
   */
  readonly sessionOf?: AboutRequest<string>;
  /**
   * Returns whether a request comes from a tester, for example by a header or a cookie.
   * @defaultValue There are no testers.
   */
  readonly isTester?: AboutRequest<boolean>;
  /**
   * Returns the payload of the mirrored copy, or undefined to send no copy.
   * @defaultValue The original payload, including any side effects.
   */
  readonly copy?: AboutRequest<unknown>;
  /**
   * The timeout for each forwarded request. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The latency above which a response counts as a failure in the statistics. Must be positive.
   * @defaultValue No limit other than the timeout.
   */
  readonly maxLatency?: Duration;
}

const OPTIONS: OptionFields<TrafficSplitOptions> = {
  sides: 'the destination nodes, by name',
  weights: true,
  testers: true,
  mirror: true,
  sessionOf: true,
  isTester: true,
  copy: true,
  timeout: true,
  maxLatency: true,
};

export interface TrafficRoute {
  /** The relative weight of each side. A side that is not listed gets no traffic. */
  readonly weights: Readonly<Record<string, number>>;
  /**
   * The side that receives the testers' requests.
   * @defaultValue Testers are routed by weight.
   */
  readonly testers?: string;
  /**
   * The side that receives mirrored (shadow) traffic.
   * @defaultValue No mirroring.
   */
  readonly mirror?: string;
}

const ROUTE: OptionFields<TrafficRoute> = { weights: 'the weight of each side', testers: true, mirror: true };

export interface TrafficSplitProtocol {
  /** Changes the route. The change survives crashes. */
  divide(route: TrafficRoute): void;
  /** Returns the request counts of each side, including mirrored requests. */
  traffic(request: Record<never, never>): Readonly<Record<string, RequestCounts>>;
}

export interface TrafficSplitState {
  route: TrafficRoute;
  seen: Record<string, { served: number; failed: number }>;
}

type SplitContext = Context<TrafficSplitState>;

const FILE = 'route';
const ABOUT = 'a function of a message and its payload';

/**
 * Creates a proxy that splits traffic between versions by weight, with optional sticky sessions, A/B testers and
 * mirroring. Counters: `forwarded`, `mirrored`.
 * @throws ConfigError if an option is invalid.
 */
export function trafficSplit<P = ComponentProtocol>(
  options: TrafficSplitOptions,
): Actor<TrafficSplitState, TrafficSplitProtocol & P> {
  checkOptions(options, OPTIONS, 'trafficSplit');
  const behaviour = new TrafficSplitBehaviour(options);
  const initial = (route: TrafficRoute): TrafficSplitState => ({ route, seen: behaviour.nothingSeen() });
  const actor: Actor<TrafficSplitState, TrafficSplitProtocol> = {
    role: 'split',
    init: () => initial(behaviour.first),
    recover: (_disk, ctx) => initial(readDurable<TrafficRoute>(ctx, FILE) ?? behaviour.first),
    on: {
      traffic: ({ seen }) => Object.fromEntries(Object.entries(seen).map(([side, answers]) => [side, { ...answers }])),
    },
    flows: {
      *divide(route, ctx) {
        try {
          behaviour.check(route, 'route');
        } catch (error) {
          if (error instanceof ConfigError) throw reject('bad-route', error.message);
          throw error;
        }
        yield* writeDurable(ctx, FILE, route);
        ctx.update((state) => void (state.route = route));
      },
    },
    forward: (message, payload, ctx) => behaviour.forward(message, payload, ctx),
    phase: ({ route }) => behaviour.phaseOf(route),
  };
  return defineModel(actor) as Actor<TrafficSplitState, TrafficSplitProtocol & P>;
}

/** Implements the routing. Holds configuration only, no simulation state. */
class TrafficSplitBehaviour {
  readonly first: TrafficRoute;
  private readonly sides: readonly string[];
  private readonly options: TrafficSplitOptions;
  private readonly timeout: Micros;
  private readonly late: Micros;

  constructor(options: TrafficSplitOptions) {
    const { sides, testers, mirror, timeout = s(1), maxLatency } = options;
    this.options = options;
    this.sides = Object.keys(sides);
    if (this.sides.length === 0) throw new ConfigError('trafficSplit.sides', sides, 'at least one side');
    for (const field of ['sessionOf', 'isTester', 'copy'] as const)
      if (options[field] !== undefined) checkMethods(options, [field], `trafficSplit.${field}`, ABOUT);
    this.timeout = parsePeriod(timeout, 'trafficSplit.timeout');
    this.late = maxLatency === undefined ? Infinity : parsePeriod(maxLatency, 'trafficSplit.maxLatency');
    this.first = {
      weights: options.weights ?? { [this.sides[0] as string]: 1 },
      ...(testers === undefined ? {} : { testers }),
      ...(mirror === undefined ? {} : { mirror }),
    };
    this.check(this.first, 'trafficSplit');
  }

  /** @throws ConfigError if the route is invalid. */
  check(route: TrafficRoute, where: string): void {
    checkOptions(route, ROUTE, where);
    const weights = Object.entries(route.weights);
    for (const [side, weight] of weights) {
      oneOf(side, this.sides, `${where}.weights`);
      if (!(weight >= 0 && weight < Infinity))
        throw new ConfigError(`${where}.weights.${side}`, weight, 'a number of at least 0');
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
    yield* attempt(this.ask(side, message, payload, ctx));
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
      const reply = yield* ctx.forward(target, message, payload, { timeout: this.timeout });
      ended(ctx.clock.monotonic - sent <= this.late);
      return reply;
    } catch (error) {
      if (error instanceof CallError) ended(false);
      throw error;
    }
  }
}
