/** The help text and the generated command reference. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { optionsOf, positionalsOf } from '../../cli/args/known-options.ts';
import { EXAMPLES } from '../../cli/commands/examples.ts';
import { COMMANDS } from '../../cli/commands/registry.ts';
import { commandPages } from '../../scripts/docs/commands.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';

// After changing the wording, run this file with UPDATE_HELP=1 and review the diff.
test.each(['help', 'run', 'search', 'sweep'])('the text of orrery help %s matches its golden file @slow', (command) => {
  const { stdout } = runOrrery(['help', command]);
  const golden = `test/cli/golden/${command}.txt`;
  if (process.env['UPDATE_HELP'] === '1') writeFileSync(golden, stdout);
  expect(stdout).toBe(readFileSync(golden, 'utf8'));
});

test.each(['', '--help', '-h', '--no-color help'])(
  'orrery %s describes the main commands, and names every other one',
  async (line) => {
    const { code, out } = await attempt(line.split(' ').filter(Boolean));
    const text = out.join('\n');
    const described = COMMANDS.filter(({ usage }) => text.includes(usage)).map(({ name }) => name);
    expect([code, described]).toEqual([0, expect.arrayContaining(['init', 'run', 'search', 'replay'])]);
    expect(described.length).toBeLessThan(10);
    expect(text.split(/[\s,]+/)).toEqual(expect.arrayContaining(COMMANDS.map(({ name }) => name)));
  },
);

describe.each(COMMANDS.map((command) => [command.name, command] as const))('orrery %s', (name, command) => {
  const options = optionsOf(command);

  test('describes every option and argument', () => {
    const wrong = [...options, ...positionalsOf(command)].filter((option) => !/^[A-Z]/.test(option.description));
    expect(wrong).toEqual([]);
  });

  test('has examples that use only its own options', () => {
    const known = options.flatMap((option) => [option.name, `no-${option.name}`, ...option.aliases]);
    const lines = (EXAMPLES[name] ?? []).map(([line]) => line);
    expect(lines).not.toEqual([]);
    for (const line of lines) {
      expect(line.split(' ').slice(0, 2)).toEqual(['orrery', name]);
      expect(known).toEqual(expect.arrayContaining(line.match(/(?<= --?)[a-z][a-z-]*/g) ?? []));
    }
  });

  test('is in the reference with all its options @slow', () => {
    const page = commandPages()['docs/reference/commands.md'] ?? '';
    const section = page.split('\n## ').find((text) => text.startsWith(`orrery ${name}\n`));
    const global = optionsOf().map((option) => option.name);
    for (const option of options.filter((one) => !global.includes(one.name)))
      expect(section).toContain(`| \`--${option.name}\``);
    expect(section).toContain(`orrery ${command.usage}`);
  });
});

test.each([
  '{ crash: db, at: 2s }',
  '[{ crash: db, at: 2s }]',
  '[{"crash":"db","at":"2s"}]',
  '- { slow: db, by: 3x }',
  'crash db at 2s',
])('--faults %s is rejected with an example of the JSON syntax', async (faults) => {
  expect(await attempt(['run', 'split-brain', `--faults=${faults}`])).toMatchObject({
    code: 2,
    err: expect.stringMatching(/^orrery: --faults: .*"kind":"crash"/),
  });
});
