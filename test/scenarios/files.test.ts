/** Tests how the command line loads the files of the bundled scenarios. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { scenarioFile } from '../../harness/host/package-paths.ts';
import { reproOf, run } from '../../sim/index.ts';
import { allGroups } from '../../cli/load/bundled-scenarios.ts';
import deadBackendDesigns from '../../scenarios/dead-backend.ts';
import { scenarioGroups } from '../../scenarios/index.ts';
import { designOf } from '../support/design.ts';
import { temporaryFolder } from '../support/folders.ts';
import { digestsIn, orrery } from './run-files.ts';

const folder = temporaryFolder('files');

test('each file holds the variants of one design, whose names start with the file name', () => {
  const files = allGroups.map((designs) => [...new Set(designs.map(({ name }) => basename(scenarioFile(name))))]);
  const there = readdirSync('scenarios').filter((name) => name.endsWith('.ts') && name !== 'index.ts');
  expect(files).toEqual(there.sort().map((name) => [name]));
});

// scenarios.validate.ts covers all scenarios.
test('a scenario has the same digest by its path as by its name @slow', async () => {
  const golden = JSON.parse(readFileSync('test/scenarios/golden-digests.json', 'utf8')) as Record<string, string>;
  const [some = []] = await fc.sample(fc.shuffledSubarray([...scenarioGroups], { minLength: 2, maxLength: 2 }), {
    numRuns: 1,
  });
  const names = some.flatMap((designs) => designs.map(({ name }) => name));
  const digests = digestsIn([...new Set(names.map(scenarioFile))]);
  expect(digests).toEqual(Object.fromEntries(names.map((name) => [name, golden[name]])));
});

test('every scenario file starts with a comment that describes it', () => {
  const files = new Set(scenarioGroups.flat().map(({ name }) => scenarioFile(name)));
  expect([...files].filter((file) => !readFileSync(file, 'utf8').startsWith('/**'))).toEqual([]);
});

describe('a path that does not exist @slow', () => {
  const moved = 'scenarios/dead-backend-health-checks.ts';
  const notice = 'the bundled scenario dead-backend-health-checks';

  test('falls back to the bundled scenario of that name, with a notice', () => {
    const { status, stdout, stderr } = orrery('run', moved, '--reporter', 'list');
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^✓ dead-backend-health-checks /)]);
    expect(stderr).toContain(notice);
  });

  test('falls back in the same way for a repro', () => {
    const repro = reproOf(run(designOf(deadBackendDesigns, 'dead-backend-health-checks'), { seed: 'moved' }));
    const path = join(folder, 'moved.repro.json');
    writeFileSync(path, JSON.stringify({ ...repro, file: moved }));
    const { status, stdout, stderr } = orrery('replay', path, '--reporter', 'list');
    expect([status, stdout]).toEqual([0, expect.stringContaining('replay: identical')]);
    expect(stderr).toContain(notice);
  });

  test('is rejected if no bundled scenario has that name', () => {
    const { status, stderr } = orrery('run', 'scenarios/dead-backend-probes.ts');
    expect([status, stderr]).toEqual([2, expect.stringContaining('expected an existing file')]);
  });
});
