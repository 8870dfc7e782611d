import { defineScenario, flag, holds, oneLeaderPerTerm, s } from 'orrery';
import { machines, type ProgramState } from 'orrery/programs';

const SERVERS = ['a', 'b', 'c'];

export default defineScenario({
  name: 'leader-election',
  question: 'Does each term have at most one leader?',
  params: { disk: flag(false, 'whether servers persist their votes') },
  duration: s(5),
  recovery: false,
  build: ({ world, params }) =>
    machines(
      world,
      Object.fromEntries(
        SERVERS.map((self) => [
          self,
          {
            main: 'server.js',
            args: [self, ...SERVERS.filter((peer) => peer !== self)],
            env: { VOTES: params.disk ? 'on disk' : 'in memory' },
          },
        ]),
      ),
    ),
  checks: () => [
    oneLeaderPerTerm<ProgramState>({ leader: ({ facts }) => (facts.leads ? Number(facts.term) : undefined) }),
  ],
  expect: holds(),
});
