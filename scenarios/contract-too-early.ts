/** A column is renamed while two versions of the program use the table, and one of them needs what is gone or reads what is not there yet. */
import { ANSWERED_IN_TIME, latencySlo, count, holds, linearizable, ms, register, s, violates } from '../sim/index.ts';
import { columnTable, rolling, schemaChange, type SchemaStep, type ServerVersion } from '../models/index.ts';
import { isReleased, releasedService, RELEASE_LIMITS, type Server } from './worlds/released-service.ts';
import { sharing } from './worlds/sharing.ts';

interface Changed {
  readonly servers: readonly Server[];
}

interface Own {
  readonly steps: readonly SchemaStep[];
}

const VERSIONS: Readonly<Record<string, ServerVersion>> = {
  old: { reads: 'name', writes: ['name'] },
  'writes both': { reads: 'name', writes: ['name', 'full_name'] },
  'reads new': { reads: 'full_name', writes: ['name', 'full_name'] },
  new: { reads: 'full_name', writes: ['full_name'] },
};

const EXPAND: readonly SchemaStep[] = [{ add: 'full_name' }, { release: 'writes both' }];
const MIGRATE: readonly SchemaStep[] = [{ copy: { from: 'name', to: 'full_name' } }, { release: 'reads new' }];

const design = sharing({
  seed: 'contract-too-early',
  params: { rate: count(100, { min: 10, max: 1_000, doc: 'requests a second' }) },
  duration: s(20),
  recovery: false,
  build({ world, duration, params: { rate } }, { steps }: Own): Changed {
    const table = world.node('table', { actor: columnTable({ columns: ['name'] }) });
    // What a version still works on is cut off before the next one is ready: on a slow server it would write to columns of steps ago.
    const server = { versions: VERSIONS, startUp: s(1), drain: ms(300), grace: ms(200), table };
    const servers = releasedService({ world, duration, servers: 4, server, rate, asks: { keys: 200 } });
    world.node('change', {
      actor: schemaChange({ table, servers, from: 'old', at: s(3), steps, strategy: rolling({ unavailable: 2 }) }),
    });
    return { servers };
  },
  faults: () => [],
  checks: ({ servers }) => [
    linearizable(register()),
    latencySlo({ within: ms(500), share: 0.99, excuse: 'faults' }),
    isReleased(servers),
  ],
  nemesis: {
    profiles: ['crashes', 'load'],
    limits: { roles: { ...RELEASE_LIMITS.roles, 'schema change': [], table: [], client: [] } },
  },
});

export default [
  // The version that reads the new column still writes the old one.
  design({
    name: 'contract-too-early',
    question: 'What happens when a column is dropped that the present version does not read any more?',
    with: { steps: [...EXPAND, ...MIGRATE, { drop: 'name' }, { release: 'new' }] },
    expect: violates(ANSWERED_IN_TIME),
  }),
  // While servers change, half of the customers read what the other half cannot write.
  design({
    name: 'contract-too-early-at-once',
    question: 'Do customers read what they wrote when the new column comes with the version that uses it?',
    with: { steps: [{ add: 'full_name' }, { copy: { from: 'name', to: 'full_name' } }, { release: 'new' }] },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'contract-too-early-in-steps',
    question: 'Does nobody notice a new column that is filled by one version, read by the next, and alone only then?',
    with: { steps: [...EXPAND, ...MIGRATE, { release: 'new' }, { drop: 'name' }] },
    expect: holds(),
  }),
];
