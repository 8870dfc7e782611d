/** A region is shut down for planned maintenance. */
import { count, crash, holds, NO_REQUEST_LOST, noRequestLost, s, sometimes, violates } from '../sim/index.ts';
import { globalService, type GlobalServiceOptions } from './worlds/global-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const DRAINED = { from: s(3), until: s(13) } as const;

const design = defineVariants({
  tags: ['disaster recovery', 'multi-region', 'maintenance', 'connection draining', 'DNS failover'],
  seed: 'switched-off-region',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests per second' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'drained' | 'connectedFor'>) =>
    globalService({ world, duration, rate: params.rate, ...own }),
  faults: () => [crash({ node: 'east', at: s(7), for: s(4) })],
  // The outage is planned, so no request may be lost.
  checks: () => [
    noRequestLost({ needs: ['site'], within: 0 }),
    sometimes('the region has users', ({ operations }) => operations.some(({ output }) => output === 'east')),
  ],
  // The region may go down and come back at any time, once clients have had time to leave it.
  nemesis: {
    profiles: ['crashes'],
    limits: {
      roles: { client: [], name: [], resolver: [], 'name-server': [], checker: [], operator: [] },
      families: ['crash'],
      spare: ['west'],
      quietBefore: s(5),
      quietAfter: s(6),
    },
  },
});

export default linkFixes([
  design({
    name: 'region-shutdown',
    title: 'Region shut down without draining',
    question: 'Do health checks move users away in time when a region is shut down for maintenance?',
    explanation:
      'The region is shut down while it still has users. Health checks and DNS need time to react, and the requests that are sent to it meanwhile are lost.',
    fixedBy: ['region-shutdown-drained'],
    with: { connectedFor: s(1) },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'region-shutdown-drained',
    title: 'Region drained before maintenance',
    question: 'Is any request lost when a region is drained 4 s before shutdown and connections last for 1 s?',
    explanation:
      'The region is removed from DNS four seconds before it is shut down. Cached records and open connections expire in that time, so no user is left when it stops.',
    with: { drained: DRAINED, connectedFor: s(1) },
    expect: holds(),
  }),
]);
