import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';

test.each([
  [['foo'], 'unknown command "foo" (see orrery help)'],
  [['rnu'], 'unknown command "rnu". Did you mean run? (see orrery help)'],
  [['help', 'foo'], 'unknown command "foo" (see orrery help)'],
  [['run', '--sede', 'x'], 'run has no option --sede; did you mean --seed? (see orrery run --help)'],
  [['list', '--seed', 'x'], 'list has no option --seed (see orrery list --help)'],
  [['run', '--no-seed'], 'unknown option --no-seed'],
  [['run', '--seed'], '--seed needs a value (see orrery run --help)'],
  [['go'], 'go needs <action> (see orrery go --help)'],
  [['compare', 'a'], 'compare needs <first> and <second> (see orrery compare --help)'],
  [['search', 'a', 'b'], 'unexpected argument "b". Usage: orrery search [scenario] (see orrery search --help)'],
  [['export', 'a'], 'export needs --format perfetto|shiviz|otlp|csv (see orrery export --help)'],
  [['run', '--pages', 'all'], '--pages: got "all", expected one of recorded, seed, quick'],
  [['search', 'a', '--jobs', 'many'], '--jobs: got "many", expected a number'],
  [['search', 'a', '-j', 'many'], '--jobs: got "many", expected a number'],
  [['search', 'a', '--seeds=many'], '--schedules: got "many", expected a number'],
  [['completion', 'tcsh'], 'shell: got "tcsh", expected one of bash, zsh, fish'],
])('%j is rejected with: %s', async (args, message) => {
  expect(await attempt(args)).toEqual({ code: 2, out: [], err: `orrery: ${message}` });
});

test('usage errors are in English in any locale', async () => {
  const before = process.env['LC_ALL'];
  process.env['LC_ALL'] = 'de_DE.UTF-8';
  try {
    expect((await attempt(['run', '--sede', 'x'])).err).toContain('did you mean --seed?');
  } finally {
    if (before === undefined) delete process.env['LC_ALL'];
    else process.env['LC_ALL'] = before;
  }
});
