/** The tests of the example projects that take longer. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { inExample, testsOf } from './run-example.ts';

test.each([
  ['leader-election', ['liferaft', 'memdown']],
  ['double-charge', ['@electric-sql']],
])('the tests of examples/%s pass', (name, packages) => {
  const told = testsOf(name, packages);
  expect(told).toContain('# fail 0');
  expect(told).toMatch(/# pass [1-9]/);
});

test('the scenario that init --from writes for examples/orders holds once it places orders', () => {
  inExample('orders', ['bullmq', 'express', 'ioredis', 'pg'], (cwd) => {
    const orrery = (...args) => runOrrery(args, { cwd });
    // The project has no OpenAPI document, so no write is sent without steps.
    expect(orrery('run', 'compose.yaml')).toMatchObject({ status: 3 });
    const step = "{ request: POST /orders, body: { id: '{{uuid}}', product: tea } }";
    writeFileSync(join(cwd, 'compose.override.yaml'), `x-orrery: { load: { steps: [${step}] } }`);
    expect(orrery('init', '--from', 'compose.yaml')).toMatchObject({ status: 0 });
    expect(orrery('run', 'compose.orrery.ts')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('no program dies of an uncaught error'),
    });
  });
}, 300_000);
