/** Generates the opening of the core API's page: the names that the README, the tutorials and the guides use most, by task. */
import { relative } from 'node:path/posix';
import { paragraphs, table } from './api-entry.ts';
import { exportedNames, sourceFile } from './declarations.ts';

const ENTRY_POINTS = {
  orrery: 'sim/index.ts',
  'orrery/test': 'entries/test.ts',
  'orrery/testing': 'testing/index.ts',
  'orrery/programs': 'entries/programs.ts',
};

interface Task {
  readonly task: string;
  readonly from: keyof typeof ENTRY_POINTS;
  /** The page with the entries of the names, within docs/reference/. */
  readonly page: string;
  readonly names: readonly string[];
}

const CORE = { from: 'orrery', page: 'api/core.md' } as const;
const CHECKS = { from: 'orrery', page: 'checks.md' } as const;

const TASKS: readonly Task[] = [
  { task: 'Define a scenario', ...CORE, names: ['defineScenario', 'holds', 'violates', 's', 'ms'] },
  { task: 'Run async code as nodes', ...CORE, names: ['asyncNodes', 'AsyncNode', 'reject', 'CallError'] },
  { task: 'Test one class within a process', ...CORE, names: ['exercise'] },
  { task: 'Write an actor', ...CORE, names: ['defineActor', 'Context'] },
  { task: 'Check the state', ...CHECKS, names: ['always', 'sometimes', 'eventually', 'converges'] },
  {
    task: 'Check the operations of clients',
    ...CHECKS,
    names: ['linearizable', 'register', 'specification', 'noAcknowledgedWriteLost'],
  },
  { task: 'Inject a fault', from: 'orrery', page: 'faults.md', names: ['crash', 'partition', 'pause', 'clockOffset'] },
  { task: 'Search from a test', from: 'orrery/test', page: 'api/programs.md', names: ['assertHolds'] },
  { task: 'Run a scenario once', ...CORE, names: ['run', 'inOwnTurn'] },
  { task: 'Use fast-check', from: 'orrery/testing', page: 'api/testing.md', names: ['faultSchedules'] },
  {
    task: 'Run whole programs',
    from: 'orrery/programs',
    page: 'api/programs.md',
    names: ['machines', 'httpLoad', 'postgres', 'redis'],
  },
];

/** @throws Error if a name is not exported, or has no entry in `pages`. */
export function commonNames(pages: Readonly<Record<string, string>>): string {
  const rows = TASKS.map(({ task, from, page, names }) => {
    const exported = exportedNames(sourceFile(ENTRY_POINTS[from]));
    const path = page === CORE.page ? '' : relative('api', page);
    const links = names.map((name) => {
      if (!exported.includes(name)) throw new Error(`${from} does not export the common name ${name}`);
      if (pages[`docs/reference/${page}`]?.includes(`\n### ${name}\n`) !== true)
        throw new Error(`${page} has no entry for the common name ${name}`);
      return `[\`${name}\`](${path}#${name.toLowerCase()})`;
    });
    return [task, links.join(', '), `\`${from}\``];
  });
  return paragraphs(
    '## Common names',
    'Most tests need only these. For ready-made components, see the [models](../models.md).',
    table(['Task', 'Names', 'Import from'], rows),
  );
}
