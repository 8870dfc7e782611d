/** The election class under Orrery. */
import { asyncNodes, defineScenario, flag, holds, ms, oneLeaderPerTerm, uniform } from '../../sim/index.ts';
import { Voter } from './voter.ts';

export default defineScenario({
  name: 'election',
  question: 'Can a term have two leaders?',
  duration: '10s',
  params: { fixed: flag(false, 'Whether a node stores its vote') },
  build({ world, params }) {
    world.links({ latency: uniform(ms(1), ms(5)) });
    asyncNodes(world, 'peer', ['a', 'b', 'c'], async ({ id, peers, call, storage, show, listen }) => {
      const voter = new Voter({ id, peers, isFixed: params.fixed, request: call, storage });
      show(() => voter);
      await voter.load();
      listen({ vote: (body) => voter.vote(body), beat: (body) => voter.beat(body) });
      await voter.run();
    });
  },
  checks: () => [oneLeaderPerTerm<Voter>({ leader: (state) => (state.leads ? state.term : undefined) })],
  expect: holds(),
});
