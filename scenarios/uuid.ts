/** Three generators issue UUIDs without any coordination, while one restarts with its clock set back. */
import { choice, holds, s } from '../sim/index.ts';
import { idNemesis, restartFaults, uuidChecks, uuids } from './worlds/id-group.ts';
import { bundledScenario } from './worlds/variants.ts';

export default bundledScenario({
  name: 'uuid',
  title: 'UUIDs without coordination',
  question: 'Are UUIDs unique when generators share no state, and one restarts with its clock set back?',
  explanation:
    'A UUID has so many random bits that a collision is negligibly unlikely, so generators need no machine ID, disk or correct clock. Version 4 is entirely random, while version 7 starts with a timestamp and sorts roughly by time. The cost is 128 bits, twice the size of a Snowflake ID.',
  tags: ['sharding and unique IDs', 'UUID', 'UUIDv4', 'UUIDv7', 'ID generation'],
  params: { version: choice('v7', ['v4', 'v7'], 'UUID version: v4 is random, and v7 is ordered by time') },
  duration: s(7),
  recovery: s(1),
  build: ({ world, duration, params }) =>
    uuids({ world, duration, rate: 100, version: params.version === 'v4' ? 4 : 7 }),
  faults: restartFaults,
  checks: uuidChecks,
  nemesis: idNemesis,
  expect: holds(),
});
