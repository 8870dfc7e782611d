/** The options of `npm run bench`. */
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readOptions } from '../../bench/options.ts';
import type { Row } from '../../bench/base/row.ts';
import { ROWS } from '../../bench/rows.ts';

const row = (name: string): Row => ({ name, measure: () => [] });

describe('the options', () => {
  const rows = ['timers', 'ring', 'flows'].map(row);

  test('without any, every row is measured and shown as a table', () => {
    expect(readOptions([], rows)).toEqual({ help: false, quick: false, json: false, rows });
  });

  test('rows are chosen by name, and keep their order', () => {
    const { rows: chosen, quick, json } = readOptions(['--only', 'flows', '--only=timers', '--quick', '--json'], rows);
    expect(chosen.map(({ name }) => name)).toEqual(['timers', 'flows']);
    expect([quick, json]).toEqual([true, true]);
  });

  test('the error for an unknown row lists the valid names', () => {
    expect(() => readOptions(['--only', 'rings'], rows)).toThrow(
      '--only: got "rings", expected one of the rows timers, ring, flows',
    );
  });

  test.each([
    [['--qick'], '--help lists'],
    [['extra'], '--help lists'],
    [['--only'], '--help lists'],
  ])('%j is rejected', (args, message) => {
    expect(() => readOptions(args, rows)).toThrow(message);
  });

  test('row names are unique', () => {
    const names = ROWS.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });
});

describe('--project', () => {
  const file = 'examples/polls/compose.yaml';

  test('selects the row of races', () => {
    const { rows, project } = readOptions(['--project', file], ROWS);
    expect([rows.map(({ name }) => name), project]).toEqual([['races'], resolve(file)]);
  });

  test.each([[['examples/polls']], [['bench/peers/tiers.yaml']], [[file, '--only=timers']], [[file, '--against=.']]])(
    '%j is rejected',
    (args) => {
      expect(() => readOptions(['--project', ...args], ROWS)).toThrow('--project');
    },
  );
});
