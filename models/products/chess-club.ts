/**
 * Games of chess over a network.
 *
 *     white → server ← black
 *
 * Players have nothing but their moves; whose turn it is and how much time is left stands on the server.
 */
import { checkOptions, wholeNumber } from '../../sim/index.ts';
import type { NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { chessPlayer, type ChessPlayerOptions } from './chess-player.ts';
import { chessServer, type ChessServerOptions } from './chess-server.ts';

export interface ChessClubOptions extends ChessServerOptions, Pick<ChessPlayerOptions, 'thinks'> {
  /** At least 1. Default 1. */
  readonly games?: number;
}

const OPTIONS: OptionFields<ChessClubOptions> = {
  games: true,
  time: true,
  moves: true,
  clock: true,
  service: true,
  thinks: true,
};

export interface ChessClub {
  readonly server: NodeRef;
  /** White and Black of each game. */
  readonly players: readonly NodeRef[];
}

/** Places its nodes. Throws ConfigError. */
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
