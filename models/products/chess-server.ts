/**
 * A server for games of two with a clock: whose turn it is, how much time each has left, and who has run out of it.
 *
 * The clock is the server's. It runs for whoever has to move, from when the last move can be seen until his own arrives; while the server has a move in its hands, it
 * runs for nobody. It is counted in ticks, so that a server that was stopped takes a tick from a player and not all the time that it was away. A move has a
 * number, and sent again it is answered as before: who comes back after a broken connection has lost nothing but his own time. What was answered survives crashes;
 * a turn that a crash interrupts begins with the time that the player had.
 *
 * `until-stored`: the clock runs on until the move is written down, as it does where the clock is stopped by what reads the table.
 *
 * Left out: the rules of the game.
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineActor,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
} from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { Journal } from '../storage/journal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';

export interface ChessServerOptions {
  /** What each player has for all his moves, above 0. Default 3 minutes. */
  readonly time?: Duration;
  /** Moves of both players together, after which a game is over. At least 1. Default 80. */
  readonly moves?: number;
  /** How long the clock runs. Default `until-received`. */
  readonly clock?: 'until-received' | 'until-stored';
  /** CPU work of a move. Default 1 ms. */
  readonly service?: Distribution;
}

const OPTIONS: OptionFields<ChessServerOptions> = { time: true, moves: true, clock: true, service: true };

/** The move with this number, from 0 on; the even ones are White's. */
export interface ChessMove {
  readonly game: string;
  readonly move: number;
}

export interface ChessProtocol {
  /** Answered when the game has come so far, or is over; after a while with what it has come to. */
  awaitMove(request: ChessMove): { readonly moves: number; readonly isOver: boolean };
  /** Refused as `over`, and as `not-your-turn`. */
  play(request: ChessMove): void;
}

export interface ChessGame {
  moves: number;
  /** White's and Black's. */
  left: [Micros, Micros];
  /** Who has run out of time: 0 is White. */
  flagged?: 0 | 1;
  /** The server has a move that others cannot see yet. */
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

/** The actor. Counters: moves, flags. Throws ConfigError. */
export function chessServer(options: ChessServerOptions = {}): Actor<ChessState, ChessProtocol> {
  checkOptions(options, OPTIONS, 'chessServer');
  const table = new ChessTable(options);
  return defineActor<ChessState, ChessProtocol>({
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

/** Holds options only. */
class ChessTable {
  readonly journal: Journal<ChessState, ChessRecord>;
  private readonly time: Micros;
  private readonly moves: number;
  private readonly stopsOnArrival: boolean;
  private readonly service: ReturnType<typeof compile>;

  constructor({ time = '3m', moves = 80, clock = 'until-received', service = ms(1) }: ChessServerOptions) {
    this.time = parsePeriod(time, 'chessServer.time');
    this.moves = wholeNumber(moves, 'chessServer.moves');
    this.stopsOnArrival = oneOf(clock, ['until-received', 'until-stored'], 'chessServer.clock') === 'until-received';
    this.service = compile(service, 'chessServer.service');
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

  /** One tick less for everybody whose turn it is. */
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
      // Another attempt of the same move is at it.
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
