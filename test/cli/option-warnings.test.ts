import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('warnings');

const DESIGN = `question: x
duration: 4s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server, service time: 100ms, grace period: 1s }
checks: { error rate: < 50% }`;

test.each([
  ['search', ['--order', 'random', '--time', '100ms', '--out', folder]],
  ['journey', []],
  ['predict', ['--replications', '3']],
])(
  'orrery %s warns once about an option without effect @slow',
  async (command, flags) => {
    const path = join(folder, 'shop.yaml');
    writeFileSync(path, DESIGN);
    const { err } = await attempt([command, path, '--seed', '1', ...flags]);
    expect(err.split('components.api.grace period')).toHaveLength(2);
  },
  60_000,
);
