import { spawnSync } from 'node:child_process';
import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { allScenarios } from '../../cli/load/bundled-scenarios.ts';
import { attempt } from '../support/attempt-command.ts';
import { describeIfPresent } from '../support/shared.ts';
import { ORRERY } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';

const NAMES = allScenarios.map(({ name }) => name);

/**
 * Returns the candidates after these words, the last of which is incomplete. `files` is true if file names are offered
 * too.
 */
async function offered(...words: string[]): Promise<{ words: string[]; files: boolean }> {
  const { code, out, err } = await attempt(['--get-yargs-completions', 'orrery', ...words]);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  const lines = out.flatMap((text) => text.split('\n'));
  return { words: lines.filter((line) => line !== ''), files: lines.includes('') };
}

describe('completion offers', () => {
  test('the commands', async () => {
    const { words, files } = await offered('');
    expect(words).toEqual(expect.arrayContaining(['list', 'run', 'search', 'check-history', 'completion', 'help']));
    expect(files).toBe(false);
  });

  test.each(['run', 'search', 'export', 'sweep', 'compare', 'capacity'])(
    'every bundled scenario, and files, after %s',
    async (command) => {
      expect(await offered(command, '')).toEqual({ words: NAMES, files: true });
    },
  );

  test.each([
    [['ru'], ['run']],
    [['help', 'rep'], ['replay']],
    [
      ['completion', ''],
      ['bash', 'zsh', 'fish'],
    ],
    [['replay', 'l'], ['last']],
    [['init', '--ci', 'gitl'], ['gitlab']],
    [['run', '--wa'], ['--watch']],
    [
      ['search', '--bu'],
      ['--budget', '--bundled'],
    ],
    [['run', '--se'], ['--seed']],
    [['run', 'split-brain', '--seed', 'a', '--se'], []],
    [
      ['search', '--no-m'],
      ['--no-minimise', '--no-minimize'],
    ],
    [['search', 'split-brain', '--no-sh'], ['--no-shrink']],
    [
      ['run', '--pages', ''],
      ['recorded', 'seed', 'quick'],
    ],
    [['run', '--pages=s'], ['--pages=seed']],
    [
      ['run', '-r', 'j'],
      ['json', 'junit'],
    ],
    [
      ['sweep', 'canary', '--reporter', ''],
      ['table', 'json', 'csv', 'html'],
    ],
    [
      ['search', '--profile', 'c'],
      ['crashes', 'clocks'],
    ],
    [
      ['search', '--order', ''],
      ['random', 'pct', 'exhaustive'],
    ],
    [['export', 'canary', '--format', 'p'], ['perfetto']],
    [
      ['check-history', '--format', 'e'],
      ['edn', 'etcd'],
    ],
    [['check-history', '-m', 'fifo'], ['fifo-queue']],
    [['run', 'split-brain', '--param', 'cl'], ['clients=']],
    [['run', 'split-brain', '--param=replication=a'], ['--param=replication=async']],
    [['capacity', 'retry-storm', '--load', 'ra'], ['rate']],
  ])('after %j: %j', async (typed, words) => {
    expect((await offered(...typed)).words).toEqual(words);
  });

  test('options once a command has all its arguments', async () => {
    expect((await offered('search', 'split-brain', '')).words).toContain('--schedules');
  });

  test.each([[['nonsense', '']], [['run', '--nonsense=']], [['run', 'mine.ts', '--param', 'x=']]])(
    'nothing, and no error, after %j',
    async (typed) => {
      expect((await offered(...typed)).words).toEqual([]);
    },
  );
});

const BASH = '/bin/bash';

describeIfPresent(BASH, 'in Bash', () => {
  let folder = '';
  beforeAll(() => {
    folder = makeFolder('completion');
    const orrery = join(folder, 'orrery');
    writeFileSync(orrery, `#!/bin/sh\nexec "${process.execPath}" "${ORRERY}" "$@"\n`);
    chmodSync(orrery, 0o755);
    writeFileSync(join(folder, 'split-mine.ts'), '');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** Returns the candidates of the installed Bash script. The words are split as Bash does, including at each `=`. */
  function replies(...words: string[]): string[] {
    const script = `
      eval "$(orrery completion bash)"
      COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
      $(complete -p orrery | sed 's/.*-F \\([^ ]*\\).*/\\1/')
      printf '%s\\n' "\${COMPREPLY[@]}"`;
    const { stdout, stderr } = spawnSync(BASH, ['--norc', '-c', script, 'bash', 'orrery', ...words], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` },
    });
    expect(stderr).toBe('');
    return stdout.split('\n').filter((line) => line !== '');
  }

  test('an option is completed @slow', () => {
    expect(replies('run', '--se')).toEqual(['--seed']);
  });

  test('files are offered along with scenarios that have the same prefix @slow', () => {
    expect(replies('run', 'split-')).toEqual([...NAMES.filter((name) => name.startsWith('split-')), 'split-mine.ts']);
  });

  test('only the text after = is replaced', () => {
    expect(replies('run', '--pages', '=', 's')).toEqual(['seed']);
  });
});

test.each([
  ['/usr/bin/zsh', '#compdef orrery'],
  ['/usr/bin/fish', 'complete -c orrery'],
  ['/bin/bash', '-F _orrery_completions orrery'],
])('the script matches the current shell: %s', async (shell, text) => {
  const before = process.env['SHELL'];
  process.env['SHELL'] = shell;
  try {
    expect((await attempt(['completion'])).out.join('\n')).toContain(text);
  } finally {
    if (before === undefined) delete process.env['SHELL'];
    else process.env['SHELL'] = before;
  }
});
