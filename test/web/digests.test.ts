/** Node loads its web classes on first use, and their number of promise jobs differs between versions. A digest depends on neither. */
import { expect, test } from '@jest/globals';
import { busyRun } from './busy-runs.ts';
import { inNewProcess } from './new-process.ts';

const DIGEST = 'ba63d096f1138c01';

const IMPORT = "const { busyRun, measureBatches } = await import('./test/web/busy-runs.ts');";

test.each([
  ['inline', false],
  ['inline', true],
  ['file', false],
  ['file', true],
])('the digest is pinned: %s, record %s', async (form, record) => {
  const { digest, status, actorWarnings } = await busyRun(form, record);
  expect({ digest, status, actorWarnings }).toEqual({ digest: DIGEST, status: 'held' });
});

test('the pinned run has each outcome of a request, and each end of a WebSocket', async () => {
  const { operations, shown } = await busyRun('inline');
  expect(operations.map(({ outcome }) => outcome)).toEqual(expect.arrayContaining(['ok', 'fail', 'info']));
  expect(shown.seen).toEqual(['TimeoutError', 'TypeError', 'close 1006', 'close 4000', 'event']);
});

test.each([
  ['inline', 'is not loaded', ''],
  ['file', 'is not loaded', ''],
  ['inline', 'is loaded', 'new Response(new FormData())'],
])("the first run of a process has the same digest as the next: %s, and Node's fetch %s @slow", (form, _, prelude) => {
  const digest = `(await busyRun('${form}')).digest`;
  expect(inNewProcess(`${prelude}; ${IMPORT} return [${digest}, ${digest}];`)).toEqual([DIGEST, DIGEST]);
});

test.each([
  [500, ''],
  [2_000, ' @long'],
])('%i runs in one process do not leak @slow%s', (runs) => {
  const [, ...later] = inNewProcess(`${IMPORT} return measureBatches(5, ${runs / 5});`);
  // The worlds of 300 runs take about 20 MB together.
  expect(later.at(-1) - later[0]).toBeLessThan(5e6);
});
