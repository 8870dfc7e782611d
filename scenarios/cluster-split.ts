/** Each side of a network partition presumes that the other is dead. */
import { choice, count, holds, ms, s, violates, type NodeRef } from '../sim/index.ts';
import {
  autoDown,
  keepMajority,
  keepOldest,
  keepPreferred,
  keepReferee,
  leaseMajority,
  staticQuorum,
  type ArbiterProtocol,
  type SplitBrainResolver,
} from '../models/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import {
  splitGroup,
  splitGroupChecks,
  splitGroupFaults,
  splitGroupNemesis,
  type SplitGroupOptions,
} from './worlds/split-group.ts';

const design = defineVariants({
  tags: [
    'consensus and coordination',
    'split brain',
    'split-brain resolver',
    'network partition',
    'quorum',
    'cluster membership',
    'Akka',
    'keep majority',
    'keep oldest',
    'static quorum',
  ],
  seed: 'two-sides-go-on',
  params: {
    nodes: count(5, { min: 4, max: 9, doc: 'number of members; the first two are partitioned from the rest' }),
  },
  duration: s(10),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<SplitGroupOptions, 'resolver' | 'reconcile' | 'decidesAfter'>) =>
    splitGroup({ ...params, ...own, world, duration }),
  faults: splitGroupFaults,
  checks: splitGroupChecks,
  nemesis: splitGroupNemesis,
});

const RULES = [
  'keep-majority',
  'static-quorum',
  'keep-oldest',
  'keep-referee',
  'lease-majority',
  'keep-preferred',
  'person',
] as const;
type Rule = (typeof RULES)[number];

function ruleOf(rule: Rule, nodes: readonly NodeRef[], arbiter: NodeRef<ArbiterProtocol>): SplitBrainResolver {
  const of = nodes.length;
  if (rule === 'static-quorum') return staticQuorum({ size: Math.floor(of / 2) + 1, of });
  if (rule === 'keep-oldest') return keepOldest();
  if (rule === 'keep-referee') return keepReferee((nodes[2] as NodeRef).id);
  if (rule === 'keep-preferred') return keepPreferred({ members: nodes.slice(0, 2).map(({ id }) => id) });
  return rule === 'lease-majority' || rule === 'person' ? leaseMajority({ arbiter }) : keepMajority();
}

export default linkFixes([
  design({
    name: 'cluster-split-auto-downing',
    title: 'Split brain with auto-downing',
    question: 'Are acknowledged writes lost when each side of a partition removes the other from the cluster?',
    explanation:
      'Each side of the partition presumes that the other is dead, removes it from the cluster and keeps acknowledging writes. When the partition heals, one side yields and its acknowledged writes are lost.',
    fixedBy: ['cluster-split-resolver'],
    params: {
      reconcile: choice<'discard' | 'latest' | 'merge'>(
        'discard',
        ['discard', 'latest', 'merge'],
        'how the data of the yielding side is reconciled',
      ),
    },
    with: ({ reconcile }) => ({ resolver: autoDown, reconcile }),
    expect: ({ reconcile }) =>
      reconcile === 'merge'
        ? violates('at most one side is active')
        : violates(['no acknowledged write is lost', 'at most one side is active']),
  }),
  design({
    name: 'cluster-split-resolver',
    title: 'Split-brain resolver',
    question: 'Does a split-brain resolver keep acknowledged writes by letting at most one side continue?',
    explanation:
      'A resolver lets only one side continue. It chooses by majority, a static quorum, the oldest member, a referee, an external lease, a preferred data centre, or an operator, who takes some time to decide.',
    params: { rule: choice<Rule>('keep-majority', RULES, 'strategy that chooses the surviving side') },
    with: ({ rule }) => ({
      resolver: (nodes, arbiter) => ruleOf(rule, nodes, arbiter),
      ...(rule === 'person' ? { decidesAfter: ms(500) } : {}),
    }),
    expect: holds(),
  }),
]);
