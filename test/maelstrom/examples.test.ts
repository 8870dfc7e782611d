/** Each node of examples/broadcast has a bug that search finds and shrinks, and a fixed version that holds. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, cpSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { withGo } from '../support/go.ts';
import { temporaryFolder } from '../support/folders.ts';
import { temporaryCommandLine } from './orrery-command.ts';

const { orrery } = temporaryCommandLine();

function search(bin, flags) {
  const line = `maelstrom test -w broadcast --node-count 3 --time-limit 5 --nemesis partition --seed 1 -j 1 --json ${flags}`;
  const { code, out, err } = orrery([...line.split(' '), '--bin', resolve('examples/broadcast', bin)]);
  expect(out || err).toMatch(/^\{/);
  return { code, ...JSON.parse(out) };
}

describe.each([
  ['JavaScript', test, 'js/%.js', '--rate 5'],
  ['TypeScript @long', test, 'ts/%.ts', '--rate 5 --latency 20'],
  ['Go @long', withGo, 'go/%', '--rate 5'],
])('the node in %s @slow', (_language, it, path, flags) => {
  it('loses a value, with at most one fault', () => {
    const { code, findings } = search(path.replace('%', 'buggy'), `${flags} --schedules 20 --bail --budget 15`);
    expect(code).toBe(1);
    const [{ property, schedule }] = findings;
    expect(property).toBe('no value is lost');
    expect(schedule.length).toBeLessThanOrEqual(1);
  }, 300_000);

  it('holds once it is fixed', () => {
    expect(search(path.replace('%', 'fixed'), `${flags} --schedules 10`)).toMatchObject({ code: 0, held: 10 });
  }, 300_000);
});

const copy = temporaryFolder('maelstrom');

withGo(
  'a node in Go that is not in the cache yet is built and runs @slow',
  () => {
    cpSync('examples/broadcast/go', copy, { recursive: true });
    appendFileSync(join(copy, 'fixed/main.go'), `\n// ${randomUUID()}\n`);
    expect(search(join(copy, 'fixed'), '--rate 5 --schedules 1')).toMatchObject({ held: 1 });
  },
  300_000,
);
