/** A bulk sender and a counting receiver, for measuring a stream. */
import { constant, defineActor, World, type Actor, type NodeRef } from '../../../sim/internal.ts';
import {
  StreamHost,
  type HasStreams,
  type StreamEvent,
  type StreamOptions,
  type StreamProtocol,
  type StreamState,
} from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';

export interface BulkState extends HasStreams {
  key: string;
  /** The number of messages written so far. The messages are 0, 1, 2, … */
  written: number;
  received: number[];
  count: number;
  events: string[];
}

export interface BulkOptions {
  /**
   * The total number of messages.
   * @defaultValue No limit.
   */
  readonly messages?: number;
  /**
   * Whether to store received messages instead of only counting them.
   * @defaultValue `false`
   */
  readonly keeps?: boolean;
  readonly stream?: StreamOptions;
}

/** Creates an actor that receives messages and, if `to` is given, also sends to it. */
export function bulk(
  to: NodeRef<StreamProtocol> | undefined,
  options: BulkOptions = {},
): Actor<BulkState, StreamProtocol> {
  const { messages = Infinity, keeps = false } = options;
  const host = new StreamHost<BulkState>(options.stream);
  const take = (state: BulkState, events: readonly StreamEvent[]): void => {
    for (const { kind, payload } of events) {
      if (kind !== 'message') state.events.push(kind);
      else {
        state.count++;
        if (keeps) state.received.push(payload as number);
      }
    }
  };
  return defineActor<BulkState, StreamProtocol>({
    role: 'bulk',
    init: () => ({ streams: new Map(), key: '', written: 0, received: [], count: 0, events: [] }),
    start(state, ctx) {
      if (to === undefined) return;
      state.key = host.connect(state, to, ctx);
      ctx.setTimer('fill', 1);
    },
    on: {
      segment: (state, { from, segment }, ctx) => take(state, host.received(state, from, segment, ctx)),
    },
    timers: {
      fill(state, ctx) {
        ctx.setTimer('fill', 20_000);
        const waiting = (): number => state.streams.get(state.key)?.buffer.length ?? Infinity;
        while (state.written < messages && waiting() < 600)
          if (host.write(state, state.key, state.written, ctx)) state.written++;
      },
      stream: (state, ctx) => take(state, host.due(state, ctx)),
    },
  });
}

export interface Pair {
  readonly world: World;
  readonly a: () => BulkState;
  readonly b: () => BulkState;
  readonly stream: () => StreamState | undefined;
}

/**
 * Creates a world in which `a` sends to `b` with the given round-trip time. `loss` applies only to segments from `a`.
 */
export function pair(seed: string, roundTrip: number, loss: number, options: BulkOptions = {}): Pair {
  const world = new World({ seed });
  const from = world.ref<StreamProtocol>('a');
  const to = world.ref<StreamProtocol>('b');
  world.links({ latency: constant(Math.floor(roundTrip / 2)), pairs: [{ from, to, loss }] });
  world.node(from, { actor: bulk(to, options) });
  world.node(to, { actor: bulk(undefined, options) });
  const state = (name: string): BulkState => world.named(name).state as BulkState;
  return { world, a: () => state('a'), b: () => state('b'), stream: () => [...state('a').streams.values()][0] };
}

/** Returns the messages per second after a warm-up of 300 round trips. */
export function throughput(
  seed: string,
  roundTrip: number,
  loss: number,
  seconds: number,
  stream: StreamOptions,
): number {
  const { world, b } = pair(seed, roundTrip, loss, { stream: { window: 100_000, ...stream } });
  const settling = (300 * roundTrip) / 1e6;
  drive(world, settling * 1e6);
  const before = b().count;
  drive(world, (settling + seconds) * 1e6);
  return (b().count - before) / seconds;
}
