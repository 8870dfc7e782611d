/**
 * A lift that takes a call from a queue, travels there, opens its doors and takes the next call. It schedules calls
 * like a disk arm (Denning 1967 describes the first two):
 *
 * - `nearest`: the closest call. This minimises travel, but can starve the top floor while there are calls below.
 * - `scan`: continue to the last floor in the current direction, then reverse.
 * - `look`: continue while there are calls ahead, then reverse. No call waits longer than one round trip.
 *
 * A moving lift extends its call's visibility timeout, so the call of a failed lift goes to another. After a power
 * failure, a lift restarts at the ground floor. Not modelled: rides, held doors, and stops for calls that arrive while
 * the lift is travelling to a floor beyond them.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { Delivered } from '../queue/queue-state.ts';
import type { MessageBody, QueueProtocol } from '../queue/work-queue.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';

export type LiftOrder = 'nearest' | 'scan' | 'look';

export interface LiftOptions {
  /** The queue of calls. The key of each call is its floor, starting at `0`. */
  readonly calls: NodeRef<QueueProtocol>;
  /** The number of floors, at least 2. */
  readonly floors: number;
  /**
   * The scheduling algorithm.
   * @defaultValue `'look'`
   */
  readonly order?: LiftOrder;
  /**
   * The travel time between adjacent floors. Must be positive.
   * @defaultValue `'1.5s'`
   */
  readonly perFloor?: Duration;
  /**
   * The time spent at a stop with the doors open. Must be positive.
   * @defaultValue `'4s'`
   */
  readonly stop?: Duration;
}

const OPTIONS: OptionFields<LiftOptions> = {
  calls: 'a queue node',
  floors: 'an integer of at least 2',
  order: true,
  perFloor: true,
  stop: true,
};

export interface LiftState {
  /** Identifies this incarnation of the lift. */
  session: string;
  floor: number;
  isGoingUp: boolean;
}

type LiftContext = Context<LiftState>;

const TIMEOUT = ms(500);
const PAUSE = ms(200);
const LONGEST_WAIT = ms(2_000);

/**
 * Creates a lift that serves calls from a work queue. It records each stop as a `stop` operation whose input is the
 * call's id. Counters: `stops`, `floors`.
 * @throws ConfigError if an option is invalid.
 */
export function lift(options: LiftOptions): Actor<LiftState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'lift');
  const drive = new LiftDrive(options);
  const start = (session: string): LiftState => ({ session, floor: 0, isGoingUp: true });
  return defineModel<LiftState, Record<never, never>>({
    role: 'lift',
    init: (ctx) => start(ctx.self.id),
    recover: (_disk, ctx) => start(nextIncarnation(ctx)),
    start: (_state, ctx) => void ctx.spawn(drive.works(ctx)),
  });
}

/** Returns all floors in the order in which a lift prefers them. The current floor comes first. */
export function floorsInOrder(
  order: LiftOrder,
  place: Pick<LiftState, 'floor' | 'isGoingUp'>,
  floors: number,
): readonly number[] {
  const { floor, isGoingUp } = place;
  const all = Array.from({ length: floors }, (_, i) => i);
  const nearest = all.toSorted((a, b) => Math.abs(a - floor) - Math.abs(b - floor) || a - b);
  if (order === 'nearest') return nearest;
  const isAhead = (other: number): boolean => other === floor || other > floor === isGoingUp;
  return [...nearest.filter(isAhead), ...nearest.filter((other) => !isAhead(other))];
}

/** Implements the lift's flows. Holds configuration only, no simulation state. */
class LiftDrive {
  private readonly calls: NodeRef<QueueProtocol>;
  private readonly floors: number;
  private readonly order: LiftOrder;
  private readonly perFloor: Micros;
  private readonly stop: Micros;

  constructor({ calls, floors, order = 'look', perFloor = '1.5s', stop = '4s' }: LiftOptions) {
    this.calls = calls;
    this.floors = wholeNumber(floors, 'lift.floors', { min: 2 });
    this.order = oneOf(order, ['nearest', 'scan', 'look'], 'lift.order');
    this.perFloor = parsePeriod(perFloor, 'lift.perFloor');
    this.stop = parsePeriod(stop, 'lift.stop');
  }

  *works(ctx: LiftContext): Flow {
    for (let seq = 1; ; seq++) {
      try {
        const call = yield* this.nextCall(seq, ctx);
        if (call !== undefined) yield* this.answer(call, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  private *nextCall(seq: number, ctx: LiftContext): Flow<Delivered | undefined> {
    const { session } = ctx.state;
    const prefers = floorsInOrder(this.order, ctx.state, this.floors).map(String);
    const request = { consumer: ctx.self.id, wait: LONGEST_WAIT, prefers, asks: { session, seq } };
    return yield* ctx.call(this.calls, 'receive', request, { timeout: LONGEST_WAIT + TIMEOUT });
  }

  private *answer(call: Delivered, ctx: LiftContext): Flow {
    const { id, receipt } = call;
    const { key: floor } = call.body as MessageBody;
    const operation = ctx.invoked({ f: 'stop', input: id, ...(floor === undefined ? {} : { key: floor }) });
    const to = Number(floor);
    if (Number.isInteger(to) && to >= 0 && to < this.floors) {
      yield* this.goTo(to, call, ctx);
      ctx.completed(operation, 'ok');
      ctx.count('stops');
      yield* ctx.sleep(this.stop);
    } else ctx.completed(operation, 'fail', 'no-such-floor');
    yield* ctx.call(this.calls, 'acknowledge', { id, receipt }, { timeout: TIMEOUT });
  }

  /** Travels floor by floor. With `scan`, it reverses only at the last floor. */
  private *goTo(to: number, { id, receipt }: Delivered, ctx: LiftContext): Flow {
    const { floor, isGoingUp } = ctx.state;
    const isBehind = to !== floor && to > floor !== isGoingUp;
    const end = isGoingUp ? this.floors - 1 : 0;
    for (const next of isBehind && this.order === 'scan' ? [end, to] : [to]) {
      while (ctx.state.floor !== next) {
        yield* ctx.sleep(this.perFloor);
        ctx.count('floors');
        ctx.update((state) => {
          state.isGoingUp = next > state.floor;
          state.floor += state.isGoingUp ? 1 : -1;
        });
        ctx.send(this.calls, 'extend', { id, receipt });
      }
    }
  }
}
