/** The commands and `assertHolds` work with an exercise. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/assert-holds.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { searchIn } from '../support/search-command.ts';
import { systemOf } from './play.ts';

const newFolder = temporaryFolders('exercise-commands');

/** A slot is lost if the signal aborts between taking it and handing it over. `made` outlives an instance. */
const SLOTS = `let made = 0;
export class Slots {
  free = 2;
  number = ++made;
  async run(task, signal) {
    while (this.free === 0) await new Promise((resolve) => setTimeout(resolve, 20));
    this.free--;
    await Promise.resolve();
    signal.throwIfAborted();
    await task('<b>&').finally(() => this.free++);
    return this.number;
  }
}`;

const SET_UP = `import { Slots } from './slots.ts';
export default (t) => {
  const slots = new Slots();
  const task = t.fake('task', { atOnce: 2 });
  return { use: ({ signal }) => slots.run(task, signal) };
};`;

const scenario = (field) => `import { exercise } from 'orrery';
import setUp from './set-up.ts';
export default exercise({ name: 'slots', timescale: '50ms', ${field} });`;

const projectOf = (field, slots = SLOTS) =>
  newFolder({ 'src/slots.orrery.ts': scenario(field), 'src/set-up.ts': SET_UP, 'src/slots.ts': slots });

const FILE = 'src/slots.orrery.ts';
const MAIN = "main: './set-up.ts'";

describe('with a file as its set-up @slow', () => {
  const cwd = projectOf(MAIN);
  const orrery = (...args) => runOrrery(args, { cwd });
  let search;
  let repro;
  beforeAll(() => {
    search = searchIn(cwd, `${FILE} --bail --jobs 2`);
    repro = `orrery-report/${readdirSync(join(cwd, 'orrery-report')).find((name) => /^slots.*repro\.json$/.test(name))}`;
  });

  test('a search finds the lost slot, cites the user’s lines, and lists no fault as untested', () => {
    expect([search.status, search.stdout]).toEqual([1, expect.stringContaining('set-up.ts:5')]);
    expect(Object.values(search.file.findings[0].repro.limited.choices)).toContainEqual(
      expect.objectContaining({ action: 'use', cancel: expect.anything() }),
    );
    const { untested } = JSON.parse(orrery('search', FILE, '--seed=1', '--bail', '--json', '--out=json').stdout).report;
    expect(untested).toEqual([]);
  });

  test('the report has a bar for each call, a mark for each step, and no simulator', () => {
    const page = readFileSync(join(cwd, 'orrery-report', search.pages[0]), 'utf8');
    const count = (pattern) => page.match(pattern).length;
    expect(count(/<g class="mark/g)).toBe(count(/<li class="step/g));
    expect(count(/<rect\s+class="is-failure"/g)).toBeGreaterThan(0);
    expect(page).not.toContain('id="engine"');
  });

  test('replay and --from repeat the failure, and pass after the fix', () => {
    expect(orrery('replay', repro).status).toBe(0);
    expect(orrery('search', FILE, '--from', repro, '--out', 'again').status).toBe(1);
    const fixed = projectOf(MAIN, SLOTS.replace('signal.throwIfAborted();', ''));
    expect(runOrrery(['search', FILE, '--from', join(cwd, repro), '--schedules=20'], { cwd: fixed }).status).toBe(0);
  });

  test('a known finding is accepted @long', () => {
    const other = projectOf(MAIN);
    const first = searchIn(other, `${FILE} --schedules 20 --verbose`);
    const entries = first.stdout.match(/- \{ scenario: .*/g).map((line) => line.replace('""', 'it is reported'));
    writeFileSync(join(other, 'src/orrery.known.yaml'), entries.join('\n'));
    expect([first.status, searchIn(other, `${FILE} --schedules 20`).status]).toEqual([1, 0]);
  });

  test.each(['--profile=crashes', '--strategy=storm', '--tolerances', '--order=random'])('%s is rejected', (flag) => {
    const { status, stderr } = orrery('search', FILE, flag);
    expect([status, stderr]).toEqual([2, expect.stringContaining(flag.replace(/=.*/, ''))]);
  });
});

test('a module variable that an inline set-up reads is rejected @slow', () => {
  const { status, stderr } = runOrrery(['search', FILE], { cwd: projectOf('setUp') });
  expect([status, stderr]).toEqual([5, expect.stringContaining("main: './set-up.ts'")]);
});

test('a report shows the arguments of a fake as text @slow', () => {
  const cwd = projectOf(MAIN, SLOTS.replace('free = 2', 'free = 3').replace('signal.throwIfAborted();', ''));
  const page = readFileSync(join(cwd, 'orrery-report', searchIn(cwd, `${FILE} --bail`).pages[0]), 'utf8');
  expect([page.includes('&lt;b&gt;&amp;'), page.includes('<b>&')]).toEqual([true, false]);
});

test('a search is undecided if a guarantee is never reached @slow', () => {
  const cwd = projectOf("setUp: (t) => (t.fake('unused', { atOnce: 1 }), { use() {} })");
  expect(searchIn(cwd, `${FILE} --schedules 10`)).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('unused has'),
  });
});

test('assertHolds passes or fails an exercise @slow', async () => {
  const options = { seed: '1', schedules: 30, out: join(newFolder(), 'out') };
  await assertHolds(systemOf('queue'), options);
  await expect(assertHolds(systemOf('queue', 'resumes beyond the limit'), options)).rejects.toThrow(/resume\(\)/);
});
