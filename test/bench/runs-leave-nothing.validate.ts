/** A search does thousands of runs in one process, so a run must leave nothing behind. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { bundledScenarios } from '../../scenarios/index.ts';
import { s, type Scenario } from '../../sim/index.ts';
import { run } from '../../sim/run/run.ts';
import { makeFolder } from '../support/folders.ts';

/**
 * Alternates one long run with fifty short ones, up to a thousand short runs. It uses a separate process, because
 * objects can be counted only outside Jest's realm. `LEAK` adds a deliberate leak.
 */
const PROGRAM = `
  import { queryObjects } from 'node:v8';
  import { memoryInUse } from './bench/base/memory.ts';
  import { groupScenario } from './bench/workloads/group.ts';
  import { run } from './sim/run/run.ts';
  const digestOf = (seconds, seed) => run({ ...groupScenario, duration: () => seconds * 1_000_000 }, { seed }).digest;
  const digests = [digestOf(0.05, 'short'), digestOf(2, 'long')];
  const seen = new Set();
  globalThis.kept = [];
  const round = () => {
    seen.add(digestOf(2, 'long'));
    for (let i = 0; i < 50; i++) {
      const digest = digestOf(0.05, 'short');
      seen.add(digest);
      if (process.env.LEAK !== undefined) globalThis.kept.push({ digest });
    }
  };
  const objects = () => queryObjects(Object, { format: 'count' });
  for (let i = 0; i < 4; i++) round();
  const before = { memory: memoryInUse(), objects: objects() };
  for (let i = 0; i < 20; i++) round();
  const grown = { objects: objects() - before.objects, memory: memoryInUse() - before.memory };
  console.log(JSON.stringify({ same: [...seen].sort().join() === digests.sort().join(), ...grown }));
`;

async function measured(environment: Readonly<Record<string, string>>): Promise<unknown> {
  const folder = makeFolder('runs');
  try {
    const outfile = join(folder, 'program.cjs');
    const stdin = { contents: PROGRAM, resolveDir: process.cwd(), loader: 'ts' } as const;
    await build({ stdin, bundle: true, format: 'cjs', platform: 'node', outfile, logLevel: 'silent' });
    const env = { ...process.env, ...environment };
    const args = ['--disable-warning=ExperimentalWarning', outfile];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', env });
    expect(stderr).toBe('');
    return JSON.parse(stdout);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

test('a thousand short runs between long ones keep their digests and leak nothing', async () => {
  const { same, objects, memory } = (await measured({})) as { same: boolean; objects: number; memory: number };
  expect(same).toBe(true);
  expect(objects).toBeLessThan(100);
  // Strings are not counted as objects. A leak of 1 kB per run would exceed this limit.
  expect(memory).toBeLessThan(1_500_000);
});

test('a leak of one object per run is detected', async () => {
  const { objects } = (await measured({ LEAK: 'yes' })) as { objects: number };
  expect(objects).toBeGreaterThan(900);
});

test('earlier runs, recorded or not, do not affect any scenario', () => {
  const digestOf = (scenario: Scenario, record: boolean): string => {
    const short: Scenario = {
      ...scenario,
      duration: (params) => Math.min(s(1), scenario.duration(params)),
      build: (context) => scenario.build({ ...context, duration: scenario.duration(context.params) }),
    };
    return run(short, { seed: 'order', record }).digest;
  };
  const first = bundledScenarios.map((scenario) => digestOf(scenario, false));
  const second = bundledScenarios.toReversed().map((scenario, i) => digestOf(scenario, i % 2 === 0));
  expect(second.toReversed()).toEqual(first);
});
