import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('weak-points');

const TOO_SLOW = `question: Is a server that works for 5 ms quick enough?
duration: 6s
components:
  readers: { type: clients, rate: 20/s, calls: web }
  web: { type: server, service time: 5ms }
checks:
  latency: 99% within 1ms
`;

test('orrery weak-points names a check that is violated without any fault @slow', async () => {
  const file = join(folder, 'slow.yaml');
  writeFileSync(file, TOO_SLOW);
  const { err, out } = await attempt(['weak-points', file, '--no-pairs', '--jobs', '1', '--json']);
  expect(err).toContain('violated even without faults: latency');
  expect(JSON.parse(out).violatedAnyway).toEqual(['latency']);
});

const LAGGING = `question: Does a failover lose writes?
duration: 10s
components:
  writers: { type: clients, rate: 15/s, reads: 0%, calls: { rows: { retries: 2, timeout: 200ms } } }
  rows: { type: kv store, replicas: "1, async", replication lag: 600ms }
`;

test('orrery weak-points exits with 1 if one failure loses data, and lists that failure first @slow', async () => {
  const file = join(folder, 'lagging.yaml');
  writeFileSync(file, LAGGING);
  const { code, out } = await attempt(['weak-points', file, '--no-pairs', '--jobs', '1', '--for', '6s']);
  const lines = out.join('\n').split('\n');
  expect(code).toBe(1);
  expect(lines[3]).toMatch(/^rows\.1 .* degraded .*writes of rows/);
  expect(lines[0]).toMatch(/data is lost if rows\.1 fails/);
});
