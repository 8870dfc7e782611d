/**
 * Measures memory, and how the cost of an operation grows with the number of keys. `ORRERY_OPERATIONS=1000000 npm run
 * validate -- many-operations` runs the full test, which takes ten minutes. By default a smaller sample runs.
 */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { reportTiming } from '../../support/report-timing.ts';
import { buildSync } from 'esbuild';
import { ORRERY } from '../../support/command.ts';

const OPERATIONS = Number(process.env['ORRERY_OPERATIONS'] ?? 50_000);
/** Makes each process print its CPU time in µs and its peak memory in MiB when it exits. */
const METER = `
  import { peakMemory } from './bench/base/memory.ts';
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    console.error('taken', user + system, peakMemory());
  });
`;
const { outputFiles } = buildSync({
  stdin: { contents: METER, resolveDir: process.cwd(), loader: 'ts' },
  bundle: true,
  format: 'esm',
  platform: 'node',
  write: false,
});
const METER_URL = `data:text/javascript,${encodeURIComponent(outputFiles[0]?.text ?? '')}`;
const LEAF_ROWS = 64;
const RATIO = 10;
const MEMORY_ROWS = 1_000;

interface Taken {
  /** The CPU time per operation, in µs. */
  readonly cost: number;
  /** The peak memory, in MiB. */
  readonly peak: number;
  readonly written: number;
  readonly read: number;
}

function taken(engine: string, keys: number): Taken {
  const params = { engine, keys, operations: OPERATIONS };
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [
      ...['--import', METER_URL, ORRERY, 'run', 'test/models/engines/many-operations.ts', '--json'],
      ...Object.entries(params).flatMap(([name, value]) => ['--param', `${name}=${value}`]),
    ],
    { encoding: 'utf8', maxBuffer: 2 ** 28 },
  );
  const [, time, peak] = /^taken (\d+) ([\d.]+)$/m.exec(stderr) ?? [];
  if (time === undefined) throw new Error(`nothing was measured: ${stderr}`);
  const [{ result }] = (
    JSON.parse(stdout) as {
      runs: [{ result: { status: string; metrics: { figures: { name: string; value: number }[] } } }];
    }
  ).runs;
  expect(result.status).toBe('held');
  const figure = (name: string): number => result.metrics.figures.find((one) => one.name === name)?.value ?? NaN;
  return {
    cost: Number(time) / OPERATIONS,
    peak: Number(peak),
    written: figure('write amplification'),
    read: figure('read amplification'),
  };
}

const log = (base: number, n: number): number => Math.max(1, Math.ceil(Math.log(n) / Math.log(base)));

test.each([
  [
    'lsm',
    // A row is rewritten in a level at most `ratio` times. Each level has one run, except level 0, which has a few.
    (keys: number) => ({
      written: 1 + RATIO * log(RATIO, keys / MEMORY_ROWS),
      read: 4 + log(RATIO, keys / MEMORY_ROWS),
    }),
  ],
  [
    'btree',
    // A put changes a leaf and occasionally a sibling. A read follows the path from the root to a leaf.
    (keys: number) => ({ written: 1.1 * LEAF_ROWS, read: 1 + log(LEAF_ROWS / 2, keys / LEAF_ROWS) }),
  ],
  [
    'time-series',
    // A sample is written to a block, and again in each merge of three blocks. A read covers one interval, which spans
    // two blocks.
    () => ({ written: 1 + log(3, OPERATIONS / 2_000), read: 2 }),
  ],
])('%s: an operation stays within the theoretical cost, in less than 1 GiB', (engine, most) => {
  const [few, many] = [OPERATIONS / 100, OPERATIONS].map((keys) => ({ keys, ...taken(engine, keys) })) as [
    Taken & { keys: number },
    Taken & { keys: number },
  ];
  for (const { keys, peak, written, read } of [few, many]) {
    expect(peak).toBeLessThan(1_024);
    expect(written).toBeLessThanOrEqual(most(keys).written);
    expect(read).toBeLessThanOrEqual(most(keys).read);
  }
  // Time must grow no faster than the data written. A step that is linear in the tree size would cost a hundred times
  // as much.
  const growth = (1 + many.written) / (1 + few.written);
  console.log(`${engine}: ${[few, many].map((one) => JSON.stringify(one)).join(' ')}`);
  const max = Number((1.5 * Math.max(1, growth)).toFixed(2));
  reportTiming(`${engine}, cost of an operation with 100 times the keys`, many.cost / few.cost, 'times', { max });
});
