/**
 * A lift: takes calls from a queue, goes there, opens its doors, and takes the next one. Where it goes next is one of three orders:
 *
 * - `nearest`: the call that is least far. It makes the shortest ways, and leaves somebody on the top floor waiting while there are calls below.
 * - `scan`: on in its direction to the last floor, and then back.
 * - `look`: on in its direction as long as there are calls, and then back. Nobody waits for longer than one way up and one down.
 *
 * They are the orders in which an arm moves over a disk (Denning 1967 has the first two). While it moves it says so to the queue: a call of a
 * lift that stops goes to another one. After a power failure it begins at the ground floor. Left out: rides, doors that are held, and stops for calls
 * that come while it is on its way to a floor behind them.
 */
import {
  CallError,
  checkOptions,
  defineActor,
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
} from '../../sim/index.ts';
import type { Delivered } from '../queue/queue-state.ts';
import type { MessageBody, QueueProtocol } from '../queue/work-queue.ts';
import { nextLife } from '../base/next-incarnation.ts';

export type LiftOrder = 'nearest' | 'scan' | 'look';

export interface LiftOptions {
  /** Where calls wait; the key of each is its floor, from `0` on. */
  readonly calls: NodeRef<QueueProtocol>;
  /** At least 2. */
  readonly floors: number;
  /** Default `look`. */
  readonly order?: LiftOrder;
  /** From one floor to the next, above 0. Default 1.5 s. */
  readonly perFloor?: Duration;
  /** With open doors, above 0. Default 4 s. */
  readonly stop?: Duration;
}

const OPTIONS: OptionFields<LiftOptions> = {
  calls: 'the node of a queue',
  floors: 'a whole number of at least 2',
  order: true,
  perFloor: true,
  stop: true,
};

export interface LiftState {
  /** Names it until it loses power. */
  session: string;
  floor: number;
  isGoingUp: boolean;
}

type LiftContext = Context<LiftState>;

const PATIENCE = ms(500);
const PAUSE = ms(200);
const LONGEST_WAIT = ms(2_000);

/** The actor. Counters: stops, floors. Records each stop as an operation `stop` with the call's name as input. Throws ConfigError. */
export function lift(options: LiftOptions): Actor<LiftState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'lift');
  const drive = new LiftDrive(options);
  const start = (session: string): LiftState => ({ session, floor: 0, isGoingUp: true });
  return defineActor<LiftState, Record<never, never>>({
    role: 'lift',
    init: (ctx) => start(ctx.self.id),
    recover: (_disk, ctx) => start(nextLife(ctx)),
    start: (_state, ctx) => void ctx.spawn(drive.works(ctx)),
  });
}

/** All floors, the one where it would rather go first: a call that is there is nearest, or ahead of it. */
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

/** Holds options only. */
class LiftDrive {
  private readonly calls: NodeRef<QueueProtocol>;
  private readonly floors: number;
  private readonly order: LiftOrder;
  private readonly perFloor: Micros;
  private readonly stop: Micros;

  constructor({ calls, floors, order = 'look', perFloor = '1.5s', stop = '4s' }: LiftOptions) {
    this.calls = calls;
    this.floors = wholeNumber(floors, 'lift.floors', { least: 2 });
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
    return yield* ctx.call(this.calls, 'receive', request, { deadline: LONGEST_WAIT + PATIENCE });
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
    yield* ctx.call(this.calls, 'acknowledge', { id, receipt }, { deadline: PATIENCE });
  }

  /** Floor by floor. With `scan` it turns at the last floor only. */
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
