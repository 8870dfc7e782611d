import { expect, test } from '@jest/globals';
import { testsOf } from './run-example.ts';

test('the tests of examples/redis-counter pass @slow', () => {
  const told = testsOf('redis-counter', ['ioredis']);
  expect(told).toContain('# fail 0');
  expect(told).toMatch(/# pass [1-9]/);
});

test('the tests of examples/orders pass @slow', () => {
  const told = testsOf('orders', ['bullmq', 'express', 'ioredis', 'pg']);
  expect(told).toContain('# fail 0');
  expect(told).toMatch(/# pass [1-9]/);
}, 120_000);
