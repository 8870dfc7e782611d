/**
 * Online chess games.
 *
 * ```text
 * white → server ← black
 * ```
 *
 * The players only send moves. The server is the authority on whose turn it is and how much time remains.
 */
import { checkOptions, wholeNumber } from '../../sim/internal.ts';
import type { NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { chessPlayer, type ChessPlayerOptions } from './chess-player.ts';
import { chessServer, type ChessServerOptions } from './chess-server.ts';

export interface ChessClubOptions extends ChessServerOptions, Pick<ChessPlayerOptions, 'thinks'> {
  /**
   * The number of concurrent games, at least 1.
   * @defaultValue `1`
   */
  readonly games?: number;
}

const OPTIONS: OptionFields<ChessClubOptions> = {
  games: true,
  time: true,
  moves: true,
  clock: true,
  serviceTime: true,
  thinks: true,
};

export interface ChessClub {
  readonly server: NodeRef;
  /** The white and black players of each game. */
  readonly players: readonly NodeRef[];
}

/**
 * Creates an online chess service with a server and two players per game. No clock runs while the server processes a
 * move, and retried moves are idempotent. See the `chess-clock*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function chessClub(world: Pick<WorldBuilder, 'node'>, options: ChessClubOptions = {}): ChessClub {
  checkOptions(options, OPTIONS, 'chessClub');
  const { games = 1, thinks, ...own } = options;
  wholeNumber(games, 'chessClub.games');
  const server = world.node('server', { actor: chessServer(own) });
  const players = Array.from({ length: games }, (_, i) =>
    (['white', 'black'] as const).map((plays) => {
      const actor = chessPlayer({ server, game: `game${i + 1}`, plays, ...(thinks === undefined ? {} : { thinks }) });
      return world.node(`${plays}${i + 1}`, { actor });
    }),
  );
  return { server, players: players.flat() };
}
