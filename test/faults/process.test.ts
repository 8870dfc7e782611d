import { expect, test } from '@jest/globals';
import { defineActor, defineScenario, holds, kill, nemesisOf, profileNamed, run, terminate } from '../../sim/index.ts';
import { REPLICATED } from '../../sim/faults/core/replicated.ts';
import { generateSchedule, scheduleStream } from '../../sim/faults/index.ts';

const PROCESS_FAULTS = ['kill', 'terminate', 'rolling-restart'];
const handlers = { signal: (_state, signal, ctx) => ctx.exit(signal), start: () => undefined };

const scenarioOf = (...actors) =>
  defineScenario({
    name: 'processes',
    question: 'Which faults apply?',
    duration: '10s',
    recovery: false,
    build: ({ world }) =>
      actors.map((actor, i) => world.node(world.ref(`n${i}`), { actor, disk: { crashKeeps: 'nothing' } })),
    checks: () => [],
    expect: holds(),
  });
const plain = defineActor({ role: 'server', init: () => ({}) });
const program = defineActor({ role: 'program', init: () => ({}), process: handlers });
const generator = defineActor({ role: 'client', init: () => ({}), process: handlers });

const drawn = (nemesis, profile) =>
  Array.from({ length: 60 }, (_, k) => nemesis.draw(profileNamed(profile), '1', k)).flat();

test('a search draws no process fault, and no empty profile, for nodes that cannot handle signals', () => {
  const nemesis = nemesisOf(scenarioOf(plain, plain));
  expect(nemesis.profiles.map(({ name }) => name)).not.toContain('shutdowns');
  expect(drawn(nemesis, 'crashes').filter(({ kind }) => PROCESS_FAULTS.includes(kind))).toEqual([]);
});

test('a search draws every process fault for programs, and spares load generators', () => {
  const nemesis = nemesisOf(scenarioOf(program, program, generator));
  expect(nemesis.profiles.map(({ name }) => name)).toContain('shutdowns');
  const faults = drawn(nemesis, 'crashes');
  expect(faults.map(({ kind }) => kind)).toEqual(expect.arrayContaining([...PROCESS_FAULTS, 'crash']));
  expect(faults.flatMap(({ node, nodes }) => nodes ?? node)).not.toContain('n2');
  expect(new Set(drawn(nemesis, 'shutdowns').map(({ kind }) => kind))).toEqual(
    new Set(['terminate', 'rolling-restart']),
  );
});

test.each([kill, terminate])(
  'an ordinary actor keeps its unsynced writes, and restarts when the fault ends (%#)',
  (fault) => {
    const boots = [];
    const writer = defineActor({
      role: 'writer',
      init: () => ({}),
      start(_state, ctx) {
        boots.push([ctx.clock.wall, ctx.disk.read('note')]);
        ctx.disk.write('note', 'unsynced');
      },
    });
    run(scenarioOf(writer), { seed: '1', faults: [fault({ node: 'n0', at: '1s', for: '2s' })] });
    expect(boots).toEqual([
      [0, undefined],
      [3_100_000, 'unsynced'],
    ]);
  },
);

test('a search draws failovers only for a replicated service whose machines may all crash', () => {
  const member = { ...program, [REPLICATED]: { members: ['n0', 'n1'], primary: 'n0', failOver() {} } };
  const profile = profileNamed('crashes');
  const failovers = (actor, limits) => {
    const { topology } = nemesisOf(scenarioOf(actor, actor, program));
    const faults = Array.from({ length: 40 }, (_, k) =>
      generateSchedule(topology, profile, limits, scheduleStream('1', profile, k)),
    );
    return new Set(faults.flat().flatMap(({ kind, node, mode }) => (kind === 'failover' ? `${node} ${mode}` : [])));
  };
  expect(failovers(member, {})).toEqual(new Set(['n0 crash', 'n0 terminate', 'n0 pause']));
  expect(failovers(member, { spare: ['n1'] }).size).toBe(0);
  expect(failovers(program, {}).size).toBe(0);
});
