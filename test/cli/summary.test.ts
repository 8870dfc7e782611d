import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import type { RunEntry } from '../../reports/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const DESIGN = `question: What is measured?
duration: 4s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, service time: 10ms }
  unused: { type: server }
faults:
  - { slow: unused, by: 5x, at: 1s, for: 1s }
checks:
  latency: 99% within 500ms
`;

const folder = temporaryFolder('summary');
beforeAll(() => {
  for (const name of ['one', 'two']) writeFileSync(join(folder, `${name}.yaml`), DESIGN);
});

const run = (...args: string[]) => runOrrery(['run', ...args], { cwd: folder });

test.each([
  [['one.yaml'], 1],
  [['one.yaml', '--no-summary'], 0],
  [['one.yaml', 'two.yaml', '--summary'], 2],
])('run %j prints %i summaries @slow', (args, count) => {
  expect(run(...args).stdout.match(/^ +bottleneck: .*api/gm) ?? []).toHaveLength(count);
});

test('many runs print no summary, but their warnings and their JSON @slow', () => {
  const { stdout, stderr } = run('one.yaml', 'two.yaml', '-r', 'list', '-r', 'json=runs.json');
  expect(stdout).not.toContain('bottleneck');
  expect(stderr.match(/^warning: (one|two): .*unused/gm)).toHaveLength(2);
  const { runs } = JSON.parse(readFileSync(join(folder, 'runs.json'), 'utf8')) as { runs: RunEntry[] };
  for (const { summary, warnings, result } of runs) {
    expect(summary?.clients[0]?.requests.total).toBe(result.operations.length);
    expect(warnings?.map(({ code }) => code)).toContain('no-traffic');
  }
});
