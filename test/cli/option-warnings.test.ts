import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('warnings');

const DESIGN = `question: x
duration: 4s
components:
  users: { type: clients, rate: 5/s, calls: { api: { backoff: 1s } } }
  api: { type: server, service time: 100ms }
checks: { error rate: < 50% }`;

test.each([
  ['search', ['--order', 'random', '--runs', '2', '--out', folder]],
  ['journey', []],
  ['predict', ['--replications', '3']],
])(
  'orrery %s names an option without effect @slow',
  async (command, flags) => {
    const path = join(folder, 'shop.yaml');
    writeFileSync(path, DESIGN);
    const { out, err } = await attempt([command, path, '--seed', '1', ...flags]);
    expect([out, err].join()).toContain('line 4, components.users.calls.api.backoff');
  },
  60_000,
);
