/**
 * A server for timed two-player games. It tracks whose turn it is, each player's remaining time, and losses on time.
 *
 * A player's clock runs on the server from when the previous move becomes visible until the player's own move arrives.
 * No clock runs while the server processes a move. Time is deducted in ticks, so a paused server costs a player one
 * tick instead of the whole pause. With `until-stored`, the clock runs until the move is durable, as in designs where a
 * database reader stops the clock.
 *
 * Moves are numbered and idempotent, so a player who reconnects loses only the time spent. Acknowledged moves survive
 * crashes, and an interrupted turn restarts with the time that the player had before it. The rules of chess are not
 * modelled.
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
} from '../../sim/internal.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { Journal } from '../storage/journal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';

export interface ChessServerOptions {
  /**
   * Each player's total time for the game. Must be positive.
   * @defaultValue `'3m'`
   */
  readonly time?: Duration;
  /**
   * The total number of moves by both players after which the game ends, at least 1.
   * @defaultValue `80`
   */
  readonly moves?: number;
  /**
   * Whether a player's clock stops when the server receives the move, or only when it has stored it.
   * @defaultValue `'until-received'`
   */
  readonly clock?: 'until-received' | 'until-stored';
  /**
   * The CPU time per move.
   * @defaultValue 1 ms.
   */
  readonly serviceTime?: Distribution;
}

const OPTIONS: OptionFields<ChessServerOptions> = {
  time: true,
  moves: true,
  clock: true,
  serviceTime: true,
};

/** Identifies a move by its number, starting at 0. White plays the even numbers. */
export interface ChessMove {
  readonly game: string;
  readonly move: number;
}

export interface ChessProtocol {
  /** Long-polls until the game reaches this move or ends. After a timeout, it returns the current position. */
  awaitMove(request: ChessMove): { readonly moves: number; readonly isOver: boolean };
  /** Plays a move. Rejected with `over` or `not-your-turn`. */
  play(request: ChessMove): void;
}

export interface ChessGame {
  moves: number;
  /** The remaining time of White and of Black. */
  left: [Micros, Micros];
  /** The player who has run out of time, where 0 is White. */
  flagged?: 0 | 1;
  /** True while the server is processing a move that is not yet visible. */
  inHand: boolean;
}

export interface ChessState {
  games: Map<string, ChessGame>;
  broken: boolean;
}

type ChessRecord =
  | { readonly game: string; readonly left: readonly [Micros, Micros] }
  | { readonly game: string; readonly flagged: 0 | 1 };

type ChessContext = Context<ChessState>;

const TICK = ms(100);
const LONGEST_WAIT = ms(1_000);

const turnOf = ({ moves }: ChessGame): 0 | 1 => (moves % 2 === 0 ? 0 : 1);
const changed = (game: string): string => `game ${game}`;

/**
 * Creates a game server with a server-side chess clock and idempotent moves. Counters: `moves`, and `flags` for losses
 * on time.
 * @throws ConfigError if an option is invalid.
 */
export function chessServer(options: ChessServerOptions = {}): Actor<ChessState, ChessProtocol> {
  checkOptions(options, OPTIONS, 'chessServer');
  const table = new ChessTable(options);
  return defineModel<ChessState, ChessProtocol>({
    role: 'chess-server',
    init: table.journal.initial,
    recover: table.journal.recover,
    start: (_state, ctx) => ctx.setTimer('tick', TICK),
    flows: {
      awaitMove: (asked, ctx) => table.awaitMove(asked, ctx),
      play: (asked, ctx) => table.play(asked, ctx),
    },
    timers: {
      tick(state, ctx) {
        ctx.setTimer('tick', TICK);
        table.tick(state, ctx);
      },
    },
  });
}

/** Implements the server's flows. Holds configuration only, no simulation state. */
class ChessTable {
  readonly journal: Journal<ChessState, ChessRecord>;
  private readonly time: Micros;
  private readonly moves: number;
  private readonly stopsOnArrival: boolean;
  private readonly service: ReturnType<typeof compile>;

  constructor({ time = '3m', moves = 80, clock = 'until-received', serviceTime = ms(1) }: ChessServerOptions) {
    this.time = parsePeriod(time, 'chessServer.time');
    this.moves = wholeNumber(moves, 'chessServer.moves');
    this.stopsOnArrival = oneOf(clock, ['until-received', 'until-stored'], 'chessServer.clock') === 'until-received';
    this.service = compile(serviceTime, 'chessServer.serviceTime');
    this.journal = new Journal<ChessState, ChessRecord>(
      'moves',
      () => ({ games: new Map(), broken: false }),
      (state, record) => {
        const game = this.gameOf(state, record.game);
        if ('flagged' in record) game.flagged = record.flagged;
        else {
          game.moves++;
          game.left = [...record.left];
        }
      },
    );
  }

  private gameOf({ games }: ChessState, name: string): ChessGame {
    if (!games.has(name)) games.set(name, { moves: 0, left: [this.time, this.time], inHand: false });
    return games.get(name) as ChessGame;
  }

  private readonly isOver = ({ flagged, moves }: ChessGame): boolean => flagged !== undefined || moves >= this.moves;

  /** Deducts one tick from every player whose turn it is. */
  tick(state: ChessState, ctx: ChessContext): void {
    if (state.broken) return;
    for (const [name, game] of state.games) {
      if (this.isOver(game) || (this.stopsOnArrival && game.inHand)) continue;
      const player = turnOf(game);
      game.left[player] -= TICK;
      if (game.left[player] > 0) continue;
      if (!unlessDiskFull(() => this.journal.write(state, ctx, { game: name, flagged: player }))) continue;
      ctx.count('flags');
      ctx.note(`${name}: ${player === 0 ? 'White' : 'Black'} has run out of time`);
      ctx.signal(changed(name));
    }
  }

  *awaitMove({ game: name, move }: ChessMove, ctx: ChessContext): Flow<{ moves: number; isOver: boolean }> {
    const seen = (): ChessGame => ctx.update((state) => copyOf(this.gameOf(state, name)));
    const isReady = (game: ChessGame): boolean => (game.moves >= move && !game.inHand) || this.isOver(game);
    if (!isReady(seen())) yield* signalWithin(changed(name), LONGEST_WAIT, ctx);
    yield* this.journal.sync(ctx);
    const game = seen();
    return { moves: game.inHand ? game.moves - 1 : game.moves, isOver: this.isOver(game) };
  }

  *play({ game: name, move }: ChessMove, ctx: ChessContext): Flow {
    const found = ctx.update((state) => {
      const game = this.gameOf(state, name);
      if (move < game.moves) return 'made';
      if (this.isOver(game)) return 'over';
      if (move > game.moves) throw reject('not-your-turn', `${name} is at move ${game.moves}`);
      // Another attempt at the same move is in progress.
      if (game.inHand) throw reject('under-way', name, undefined, false);
      game.inHand = true;
      return 'new';
    });
    if (found !== 'new') {
      yield* this.journal.sync(ctx);
      if (found === 'over') throw reject('over', name);
      return;
    }
    let isLost = false;
    try {
      yield* ctx.work(this.service.sample(ctx.random));
      yield* this.journal.perform(ctx, (state) => {
        const game = this.gameOf(state, name);
        isLost = this.isOver(game);
        if (isLost) return undefined;
        ctx.count('moves');
        return { game: name, left: [...game.left] };
      });
    } finally {
      ctx.update((state) => void (this.gameOf(state, name).inHand = false));
      ctx.signal(changed(name));
    }
    if (isLost) throw reject('over', name);
  }
}
