/** Two Snowflake ID generators were cloned from one image and have the same machine ID. */
import { holds, number, s, violates } from '../sim/index.ts';
import { IN_ORDER, leasedNemesis, numberedIds, restartFaults, snowflakeChecks, UNIQUE } from './worlds/id-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['sharding and unique IDs', 'Snowflake', 'machine ID', 'lease', 'misconfiguration'],
  seed: 'id-same-machine',
  params: { rate: number(200, { min: 30, max: 3_000, doc: 'IDs per second, across three generators' }) },
  duration: s(7),
  recovery: s(1),
  build: ({ world, params, duration }, own: { numbers: 'configured' | 'leased' }) =>
    numberedIds({ world, duration, rate: params.rate, ...own }),
  faults: restartFaults,
  checks: snowflakeChecks,
  nemesis: leasedNemesis,
});

export default linkFixes([
  design({
    name: 'snowflake-machine-id-duplicate',
    title: 'Duplicate Snowflake machine ID',
    question: 'Are Snowflake IDs unique when two generators are configured with the same machine ID?',
    explanation:
      'Two generators were cloned from one image and have the same machine ID. Each is correct in isolation, but IDs that they issue in the same millisecond collide.',
    fixedBy: ['snowflake-machine-id-leased'],
    with: { numbers: 'configured' },
    expect: violates([UNIQUE, IN_ORDER]),
  }),
  design({
    name: 'snowflake-machine-id-leased',
    title: 'Leased Snowflake machine IDs',
    question: 'Do leased machine IDs keep Snowflake IDs unique across restarts?',
    explanation:
      'Each generator leases its machine ID and a range of timestamps from a registry. After a restart it continues after the end of that range, regardless of its clock.',
    with: { numbers: 'leased' },
    expect: holds(),
  }),
]);
