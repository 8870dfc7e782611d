import { describe, expect, test } from '@jest/globals';
import { main } from '../../cli/main.ts';
import { terminalOf, type Terminal } from '../../cli/host/terminal.ts';

interface Setting {
  /** Whether each stream is a terminal. */
  readonly stdout?: boolean;
  readonly stderr?: boolean;
  readonly env?: NodeJS.ProcessEnv;
  readonly argv?: readonly string[];
}

/** Creates a terminal with fake streams, and records its output. */
function open({ stdout = true, stderr = true, env = {}, argv = [] }: Setting): Terminal & { written: string[] } {
  const written: string[] = [];
  const output = (isTTY: boolean) => ({ isTTY, write: (text: string) => written.push(text) });
  return { ...terminalOf({ stdout: output(stdout), stderr: output(stderr), env }, argv), written };
}

test('a message erases the status line first', () => {
  const { live, err, written } = open({});
  live?.('status');
  err('one');
  err('two');
  expect(written.slice(1).join('')).toBe('\r\u001b[2Kone\ntwo\n');
});

describe('colour', () => {
  test.each<[string, Setting, boolean]>([
    ['is there on a terminal', { env: { TERM: 'xterm' } }, true],
    ['is not there without one', { stdout: false }, false],
    ['is switched off by NO_COLOR', { env: { NO_COLOR: '1' } }, false],
    ['is switched off by any value of NO_COLOR', { env: { NO_COLOR: 'false' } }, false],
    ['stays when NO_COLOR is empty', { env: { NO_COLOR: '' } }, true],
    ['is not there on a dumb terminal', { env: { TERM: 'dumb' } }, false],
    ['is forced by FORCE_COLOR', { stdout: false, env: { FORCE_COLOR: '1', NO_COLOR: '1' } }, true],
    ['is switched off by FORCE_COLOR=0', { env: { FORCE_COLOR: '0' } }, false],
    ['is forced by --color', { stdout: false, env: { NO_COLOR: '1' }, argv: ['run', '--color'] }, true],
    ['is switched off by --no-color', { env: { FORCE_COLOR: '1' }, argv: ['--no-color'] }, false],
  ])('%s', (_name, setting, colour) => {
    expect(open(setting).colour).toBe(colour);
  });

  test('is used only on streams that are terminals', () => {
    expect(open({ stdout: false })).toMatchObject({ colour: false, errColour: true });
    expect(open({ stderr: false })).toMatchObject({ colour: true, errColour: false });
  });

  test('marks an error only if stderr is a terminal @slow', async () => {
    const piped = open({ stderr: false });
    const shown = open({ stdout: false });
    for (const terminal of [piped, shown]) await main(['run', 'split-brian'], terminal);
    expect(piped.written.join('')).toMatch(/^orrery: unknown/);
    expect(shown.written.join('')).toContain('\u001b[31morrery:\u001b[39m unknown');
  });
});

describe('untrusted text', () => {
  test.each([
    [['run', 'split-brain', '--seed', 'a\u001b[2J', '--seed', 'b']],
    [['run', 'no\u009b31m-such-*']],
    [['run', '--\u001b]0;title\u0007']],
    [['\u001b[31mred']],
  ])('reaches the terminal without its escape sequences: %j', async (args) => {
    const terminal = open({ env: { NO_COLOR: '1' } });
    expect(await main(args, terminal)).toBeGreaterThan(0);
    expect(terminal.written.join('')).toMatch(/^orrery: [^\p{Cc}]+\n$/u);
  });

  test('is written to a file unchanged', () => {
    const terminal = open({ stdout: false });
    terminal.out('a\u001b[2Jb');
    expect(terminal.written).toEqual(['a\u001b[2Jb\n']);
  });

  test('keeps the colour codes that Orrery adds', () => {
    const terminal = open({});
    terminal.out('\u001b[32m✓\u001b[39m\tone\ntwo \u001b[5m');
    expect(terminal.written).toEqual(['\u001b[32m✓\u001b[39m\tone\ntwo \\u{1b}[5m\n']);
  });
});
