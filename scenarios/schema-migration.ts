/**
 * A column is renamed while two versions of the application use the table. One version needs a column that has been
 * dropped, or reads one that is not yet filled.
 */
import { LATENCY_SLO, latencySlo, count, holds, linearizable, ms, register, s, violates } from '../sim/index.ts';
import { columnTable, rolling, schemaChange, type SchemaStep, type ServerVersion } from '../models/index.ts';
import { isReleased, rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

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

const design = defineVariants({
  tags: ['deployment', 'schema migration', 'expand and contract', 'zero downtime'],
  seed: 'contract-too-early',
  params: { rate: count(100, { min: 10, max: 1_000, doc: 'requests per second' }) },
  duration: s(20),
  recovery: false,
  build({ world, duration, params: { rate } }, { steps }: Own): Changed {
    const table = world.node('table', { actor: columnTable({ columns: ['name'] }) });
    // A version's in-flight requests are aborted before the next version is ready. Otherwise a slow server could write
    // to the columns of an earlier migration step.
    const server = { versions: VERSIONS, startUp: s(1), drain: ms(300), grace: ms(200), table };
    const servers = rolloutService({ world, duration, servers: 4, server, rate, asks: { keys: 200 } });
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

export default linkFixes([
  design({
    name: 'schema-migration-early-drop',
    title: 'Column dropped too early',
    question:
      'Do requests fail when a migration drops a column that the current version no longer reads but still writes?',
    explanation:
      'The migration drops the old column as soon as no version reads it. The running version still writes it, so its writes fail until the next version is rolled out.',
    fixedBy: ['schema-migration-expand-contract'],
    with: { steps: [...EXPAND, ...MIGRATE, { drop: 'name' }, { release: 'new' }] },
    expect: violates(LATENCY_SLO),
  }),
  design({
    name: 'schema-migration-one-step',
    title: 'Schema and code changed in one step',
    question: 'Do customers read their own writes when a new column ships together with the version that uses it?',
    explanation:
      'The new column ships together with the version that uses it. During the rollout, old servers write only the old column while new servers read only the new one, so customers miss their own writes.',
    fixedBy: ['schema-migration-expand-contract'],
    with: { steps: [{ add: 'full_name' }, { copy: { from: 'name', to: 'full_name' } }, { release: 'new' }] },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'schema-migration-expand-contract',
    title: 'Expand-and-contract migration',
    question:
      'Is a column rename invisible to users when successive versions write both columns, read the new one, and stop writing the old one?',
    explanation:
      'The migration adds the new column, writes both, copies the old rows, reads the new column, stops writing the old one and only then drops it. At every step, the two versions that run together work with the same schema.',
    with: { steps: [...EXPAND, ...MIGRATE, { release: 'new' }, { drop: 'name' }] },
    expect: holds(),
  }),
]);
