/**
 * A chess player's connection drops with little time left, while a slow server is processing the player's last move.
 */
import { always, count, diskSlow, exponential, holds, loss, ms, s, violates } from '../sim/index.ts';
import type { Check, Fault, WorldBuilder } from '../sim/index.ts';
import { chessClub, type ChessClub, type ChessClubOptions, type ChessState } from '../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someSuccess } from './worlds/stateful-checks.ts';

const FAIR_CLOCK = 'no player loses on time while the server holds the move';

interface World {
  readonly world: WorldBuilder;
  readonly params: { readonly games: number };
}

/** Builds games so fast that about half of them end on time. */
const club = ({ world, params }: World, own: ChessClubOptions): ChessClub =>
  chessClub(world, { games: params.games, time: s(5), moves: 40, thinks: exponential({ mean: ms(230) }), ...own });

const reconnectAtTheFlag = ({ server, players }: ChessClub): Fault[] => [
  diskSlow({ node: server, at: s(3), for: s(8), factor: 500 }),
  loss({ from: server, to: players, at: s(5), for: s(5), probability: 0.3 }),
];

const checks = ({ server }: ChessClub): readonly Check[] => [
  always(
    FAIR_CLOCK,
    (view) => {
      for (const [game, { flagged, inHand }] of view.state<ChessState>(server)?.games ?? [])
        if (flagged !== undefined && inHand)
          return `${game} is lost on time by a player whose move the server is still storing`;
      return true;
    },
    { roles: ['chess-server'] },
  ),
  someSuccess('a move is made', 'move', { roles: ['client'] }),
];

const design = defineVariants({
  tags: ['applications', 'online chess', 'game clock', 'fairness', 'slow disk'],
  seed: 'lost-on-time',
  params: { games: count(20, { min: 1, max: 1_000, doc: 'number of concurrent games' }) },
  duration: s(15),
  recovery: false,
  build: club,
  faults: reconnectAtTheFlag,
  checks,
  nemesis: healingNemesis({ roles: { 'chess-server': RECOVERABLE_FAULTS } }),
});

export default linkFixes([
  design({
    name: 'chess-clock-stopped-after-write',
    title: 'Chess clock stopped after the write',
    question:
      'Can a player lose on time after the server has received the move, if the clock runs until the move is stored?',
    explanation:
      "The player's clock runs until the move is stored. The move arrives in time, but the server's disk is slow, so the player loses on time while the server holds the move.",
    fixedBy: ['chess-clock-stopped-on-arrival'],
    with: { clock: 'until-stored' },
    expect: violates(FAIR_CLOCK),
  }),
  design({
    name: 'chess-clock-stopped-on-arrival',
    title: 'Chess clock stopped on arrival',
    question: 'Is the game clock fair when it stops as soon as a move arrives?',
    explanation:
      "The clock stops when the move arrives, so the server's own delays do not count against the player. A retry is recognised as the same move.",
    expect: holds(),
  }),
]);
