import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { expect } from '@jest/globals';
import { ordersBeyond, ordersIn, POSSIBLE } from './event-loop-cases.ts';
import { expectRecorded, realTest } from './recording.ts';

/** The folder is in memory, because the probes flush hundreds of times. */
function probe() {
  const folder = mkdtempSync('/dev/shm/orrery-');
  const options = { encoding: 'utf8', env: { ...process.env, UV_THREADPOOL_SIZE: '4', UV_USE_IO_URING: '0' } };
  try {
    return execFileSync(process.execPath, ['test/real/probes/event-loop.mjs', folder, '25'], options);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// The frequency of an order depends on the machine and its load, so only a new recording looks at it.
realTest('Node shows no order that its event loop rules out', { Linux: process.platform === 'linux' }, () => {
  const outputs = Array.from({ length: 4 }, probe);
  const seen = ordersIn(outputs);
  expect(Object.keys(seen).sort()).toEqual(Object.keys(POSSIBLE).sort());
  expect(ordersBeyond(seen, POSSIBLE)).toEqual([]);
  if (process.env.ORRERY_RECORD === '1')
    expectRecorded('event-loop', `Node ${process.versions.node} on Linux`, ordersIn(outputs, 0.02));
});
