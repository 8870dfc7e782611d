/** A chess player who waits for the opponent's move, thinks, and retries its own move until the server responds. */
import { CallError, checkOptions, compile, defineModel, exponential, ms, oneOf } from '../../sim/internal.ts';
import type { Actor, Context, Distribution, Flow, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ChessProtocol } from './chess-server.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';

export interface ChessPlayerOptions {
  /** The chess server. */
  readonly server: NodeRef<ChessProtocol>;
  /** The name of the game, which both players must use. */
  readonly game: string;
  /** The side that this client plays. */
  readonly plays: 'white' | 'black';
  /**
   * The think time before each move.
   * @defaultValue Exponential with a mean of 3 s.
   */
  readonly thinks?: Distribution;
}

const OPTIONS: OptionFields<ChessPlayerOptions> = {
  server: 'a chess server node',
  game: 'the name of a game',
  plays: 'white or black',
  thinks: true,
};

const TIMEOUT = ms(300);
const PAUSE = ms(50);

/**
 * Creates a client that plays one side of a chess game and records each move as a `move` operation.
 * @throws ConfigError if an option is invalid.
 */
export function chessPlayer(options: ChessPlayerOptions): Actor<Record<never, never>, Record<never, never>> {
  checkOptions(options, OPTIONS, 'chessPlayer');
  const { server, game, plays, thinks = exponential({ mean: ms(3_000) }) } = options;
  const first = oneOf(plays, ['white', 'black'], 'chessPlayer.plays') === 'white' ? 0 : 1;
  const thinking = compile(thinks, 'chessPlayer.thinks');

  /** Waits until at least `move` moves have been made and returns the count, or undefined if the game is over. */
  function* movesMade(move: number, ctx: Context): Flow<number | undefined> {
    for (;;) {
      try {
        const seen = yield* ctx.call(server, 'awaitMove', { game, move }, { timeout: ms(1_000) + TIMEOUT });
        if (seen.isOver) return undefined;
        if (seen.moves >= move) return seen.moves;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  function* playsOn(ctx: Context): Flow {
    for (let move = first; ;) {
      const made = yield* movesMade(move, ctx);
      if (made === undefined) return;
      if (made > move) {
        // The player has restarted and forgotten its earlier moves.
        move = made + Number(made % 2 !== first);
        continue;
      }
      yield* ctx.sleep(thinking.sample(ctx.random));
      const operation = ctx.invoked({ f: 'move', key: game, input: move });
      const refused = yield* retryUntilResponse(ctx, server, 'play', { game, move }, TIMEOUT);
      ctx.completed(operation, refused === undefined ? 'ok' : 'fail', refused);
      move += 2;
    }
  }

  return defineModel<Record<never, never>, Record<never, never>>({
    role: 'client',
    init: () => ({}),
    start: (_state, ctx) => void ctx.spawn(playsOn(ctx as Context)),
  });
}
