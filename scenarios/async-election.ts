/** An async class counts votes that were cast for an earlier term. */
import { always, asyncNodes, crash, holds, ms, partition, s, sometimes, violates } from '../sim/index.ts';
import { Elector } from './async/elector.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const ONE_LEADER = 'one leader per term';

const design = defineVariants({
  tags: ['consensus and coordination', 'async nodes', 'leader election', 'await', 'race condition', 'stale term'],
  seed: 'async-election',
  duration: s(10),
  build: ({ world }, { rechecksTerm }: { readonly rechecksTerm: boolean }) => ({
    nodes: asyncNodes<Elector>(world, 'peer', ['a', 'b', 'c'], async (node) => {
      const { id, peers, call, storage } = node;
      const elector = new Elector({ id, peers, request: call, storage, rechecksTerm });
      node.show(() => elector);
      await elector.load();
      node.listen({ vote: (ballot) => elector.vote(ballot), heartbeat: (ballot) => elector.heartbeat(ballot) });
      await elector.run();
    }),
  }),
  // Every request to the crashed node times out, and each partition causes another election.
  faults: () => [
    crash({ node: 'c', at: ms(100), for: s(8) }),
    ...[1, 3, 5].map((at) => partition({ groups: [['a'], ['b']], at: s(at), for: s(1) })),
  ],
  checks: ({ nodes }) => [
    always(ONE_LEADER, (view) => {
      const terms = nodes.flatMap((node) => (view.state(node)?.leads === true ? [view.state(node)?.term] : []));
      return new Set(terms).size === terms.length;
    }),
    sometimes('a peer leads', (view) => nodes.some((node) => view.state(node)?.leads)),
  ],
  nemesis: { profiles: ['partitions', 'crashes', 'network', 'disks'] },
});

export default linkFixes([
  design({
    name: 'async-election',
    title: 'Election that trusts its state after an await',
    question: 'Can an async election class have two leaders in one term?',
    explanation:
      'A candidate awaits all its vote requests, and one of them times out. Meanwhile it has voted for a rival in a later term, and it then uses the old votes to lead in that term too.',
    fixedBy: ['async-election-term-check'],
    with: { rechecksTerm: false },
    expect: violates(ONE_LEADER),
  }),
  design({
    name: 'async-election-term-check',
    title: 'Election that checks its term after an await',
    question: 'Does an async election class keep one leader per term if it checks the term again after its votes?',
    explanation:
      'The candidate remembers the term of its campaign, and discards the votes if the term has changed while it waited.',
    with: { rechecksTerm: true },
    expect: holds(),
  }),
]);
