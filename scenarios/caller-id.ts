/**
 * A caller ID service gets a hot key: one number calls half the country within a second, every phone looks it up, and
 * many users report it as spam.
 */
import { converges, count, fullJitter, holds, hotKey, s, trafficSpike, violates } from '../sim/index.ts';
import type { Check, Fault, NodeRef } from '../sim/index.ts';
import {
  requestMix,
  callerIdentification,
  client,
  openLoop,
  type CallerIdentification,
  type CallerIdentificationOptions,
  type MultiPrimaryState,
} from '../models/index.ts';
import { EXCEPT_BANDWIDTH, CLIENT_FAULTS, healingNemesis, recoverable } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes, type BuildContext } from './worlds/variants.ts';
import { someCount, someSuccess } from './worlds/stateful-checks.ts';

const NUMBERS = 1_000;
/** Reports stop this long before the end of the run, so that they can reach all regions. */
const LAST_CALL = s(3);
const EVERY_MARK_COUNTS = 'every spam report reaches every region';

interface HotNumber extends CallerIdentification {
  readonly phones: NodeRef;
}

interface World extends BuildContext {
  readonly params: { readonly rate: number };
}

function calls({ world, duration, params }: World, own: CallerIdentificationOptions): HotNumber {
  const service = callerIdentification(world, own);
  const phones = client({
    ...requestMix({ keys: NUMBERS, reads: 0.9 }),
    target: service.front,
    workload: openLoop({ rate: params.rate, until: duration - LAST_CALL }),
    timeout: '500ms',
    retry: fullJitter({ attempts: 3, base: '50ms', cap: '200ms' }),
    budget: { share: 0.1 },
  });
  return { ...service, phones: world.node('phones', { actor: phones }) };
}

const callSpike = ({ phones }: HotNumber): Fault[] => [
  hotKey({ nodes: [phones], key: 'k1', share: 0.9, at: s(3), for: s(2) }),
  trafficSpike({ nodes: [phones], factor: 8, at: s(3), for: s(2) }),
];

const checks = ({ directories, caches, marksIn }: HotNumber): readonly Check[] => [
  converges({
    name: EVERY_MARK_COUNTS,
    within: s(2),
    states: (view) =>
      directories.flatMap((node) => {
        const state = view.state<MultiPrimaryState>(node);
        return state === undefined ? [] : [{ replica: node.id, state: marksIn(state) }];
      }),
    elements: { add: 'write', of: (marks) => (marks as ReturnType<typeof marksIn>).map(([, by]) => by) },
  }),
  someSuccess('a number is reported as spam', 'write', { roles: ['client'] }),
  someCount('a lookup is served from a cache', caches, 'hits', { roles: ['cache'] }),
];

const design = defineVariants({
  tags: ['applications', 'caller ID', 'hot key', 'CRDT', 'last write wins', 'multi-region', 'caller identification'],
  seed: 'hot-number',
  params: { rate: count(100, { min: 10, max: 1_000, doc: 'calls per second' }) },
  duration: s(12),
  recovery: s(2),
  build: calls,
  faults: callSpike,
  checks,
  nemesis: healingNemesis({
    // Nodes always restart: a directory may hold reports that are not yet replicated, and each region has only one
    // instance of each component.
    families: EXCEPT_BANDWIDTH,
    roles: {
      ...recoverable('balancer', 'server', 'cache', 'directory1', 'directory2', 'directory3'),
      client: CLIENT_FAULTS,
    },
  }),
});

export default linkFixes([
  design({
    name: 'caller-id-lww',
    title: 'Spam reports with last write wins',
    question: 'Does every spam report for a hot number count when regions overwrite the list of reports?',
    explanation:
      'The spam reports for a number are one value, and the last write wins. Two regions each add a reporter to the list at the same time, and one version overwrites the other.',
    fixedBy: ['caller-id-crdt'],
    with: { marks: 'last-write-wins' },
    expect: violates(EVERY_MARK_COUNTS),
  }),
  design({
    name: 'caller-id-crdt',
    title: 'Spam reports merged as a CRDT',
    question: "Does every spam report for a hot number count when the regions' reports are merged as a set?",
    explanation:
      'The reporters of a number are a set that merges by union, which is a CRDT. Concurrent additions in different regions all survive, in whatever order they are replicated.',
    with: { marks: 'merged' },
    expect: holds(),
  }),
]);
