import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';

test.each([
  [['foo'], 'there is no command "foo" (orrery help says more)'],
  [['rnu'], 'there is no command "rnu". Did you mean run? (orrery help says more)'],
  [['help', 'foo'], 'there is no command "foo" (orrery help says more)'],
  [['run', '--sede', 'x'], 'run has no option --sede; did you mean --seed? (orrery run --help says more)'],
  [['list', '--seed', 'x'], 'list has no option --seed (orrery list --help says more)'],
  [['run', '--no-seed'], 'there is no option --no-seed'],
  [['run', '--seed'], '--seed needs a value (orrery run --help says more)'],
  [['search'], 'search needs <scenario> (orrery search --help says more)'],
  [['compare', 'a'], 'compare needs <first> and <second> (orrery compare --help says more)'],
  [['search', 'a', 'b'], '"b" is one word too many: orrery search <scenario> (orrery search --help says more)'],
  [['capacity', 'a'], 'capacity needs --load and --slo (orrery capacity --help says more)'],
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
