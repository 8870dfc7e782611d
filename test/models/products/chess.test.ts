import { expect, test } from '@jest/globals';
import { constant, crash, defineScenario, diskSlow, holds, loss, ms, pause, run, s } from '../../../sim/index.ts';
import { chessClub } from '../../../models/index.ts';

/** Returns the result of a game in which each player thinks for 100 ms before each of ten moves. */
function played(options, faults = []) {
  let end;
  const scenario = defineScenario({
    name: 'chess',
    question: 'Who has time left?',
    duration: s(20),
    recovery: false,
    build: ({ world }) => chessClub(world, { moves: 20, thinks: constant(ms(100)), ...options }),
    faults: ({ server, players }) => faults.map((fault) => fault({ server, players })),
    checks: ({ server }) => [
      {
        name: 'end',
        kind: 'history',
        promise: 'none',
        begin: (view) => ({
          finish() {
            end = structuredClone(view.state(server).games.get('game1'));
            return { check: 'end', kind: 'history', status: 'held', message: '' };
          },
        }),
      },
    ],
    expect: holds(),
  });
  const { operations } = run(scenario, { seed: '1' });
  return { ...end, made: operations.filter(({ outcome }) => outcome === 'ok').length };
}

const slowDisk = ({ server }) => diskSlow({ node: server, at: 0, for: s(20), factor: 300 });

test('the time to store a move is charged to neither player', () => {
  expect(played({ time: '1.5s' }, [slowDisk])).toMatchObject({ moves: 20, made: 20 });
  expect(played({ time: '1.5s', clock: 'until-stored' }, [slowDisk]).flagged).toBeDefined();
});

test('a player who runs out of time loses', () => {
  expect(played({ time: '600ms' })).toMatchObject({ flagged: 0 });
});

test('a server pause longer than the game time costs the players only a tick', () => {
  expect(played({ time: '1.6s' }, [({ server }) => pause({ node: server, at: s(1), for: s(5) })])).toMatchObject({
    moves: 20,
    made: 20,
  });
});

test('a move whose response is lost counts once, and a crash loses no move', () => {
  const faults = [
    ({ server, players }) => loss({ from: server, to: players, at: 0, for: s(8), probability: 0.4 }),
    ({ server }) => crash({ node: server, at: s(2), for: ms(300) }),
  ];
  expect(played({ time: '1m' }, faults)).toMatchObject({ moves: 20, made: 20 });
});

test('a restarted player resumes the game instead of starting again', () => {
  const away = ({ players: [white] }) => crash({ node: white, at: s(1.5), for: ms(100) });
  const { moves, made, left } = played({ time: '3s' }, [away]);
  expect({ moves, made }).toEqual({ moves: 20, made: 20 });
  expect(left[0]).toBeGreaterThan(s(1.5));
});

test('rejects invalid options', () => {
  expect(() => played({ time: 0 })).toThrow('chessServer.time');
  expect(() => played({ games: 0 })).toThrow('chessClub.games');
  expect(() => played({ clock: 'sundial' })).toThrow('chessServer.clock');
  expect(() => played({ clocks: 2 })).toThrow('did you mean "clock"?');
});
