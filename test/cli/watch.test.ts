/** `orrery run --watch` in a child process, while its files change. */
import { type ChildProcess } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { startOrrery } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';

let folder = '';
let child: ChildProcess | undefined;
afterEach(() => {
  child?.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

/** A scenario that passes unless `part.ts` makes it fail. */
const scenario = (name: string, imports = `const kept = true;`): string => `${imports}
import { always, defineScenario, holds, ms } from 'orrery';
export default defineScenario({
  name: '${name}',
  question: 'Does it hold?',
  duration: ms(1),
  recovery: false,
  build: ({ world }) => void world.node('n', { actor: { role: 'idle', init: () => ({}) } }),
  checks: () => [always('it is kept', () => kept)],
  expect: holds(),
});
`;

const WAITS = 'watching for changes';

interface Watch {
  /** Returns the output up to the next wait for changes. */
  said(): Promise<string>;
  /** Sends Ctrl-C and returns the exit code. */
  interrupted(): Promise<number | null>;
}

function watching(files: Readonly<Record<string, string>>, ...args: string[]): Watch {
  folder = makeFolder('watch');
  for (const [name, text] of Object.entries(files)) write(name, text);
  const watcher = startOrrery(['run', '--watch', ...args], { cwd: folder });
  child = watcher;
  let text = '';
  let notify = (): void => undefined;
  for (const stream of [watcher.stdout, watcher.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      notify();
    });
  return {
    async said() {
      while (!text.includes(WAITS)) await new Promise<void>((more) => (notify = more));
      const [before = ''] = text.split(WAITS, 1);
      text = text.slice(text.indexOf('\n', before.length) + 1);
      return before;
    },
    interrupted: () =>
      new Promise((ended) => {
        watcher.on('exit', ended);
        watcher.kill('SIGINT');
      }),
  };
}

const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);

test('a change reruns only the affected scenarios, and the last verdict sets the exit code @slow', async () => {
  const { said, interrupted } = watching({
    'a.orrery.ts': scenario('a', `import { kept } from './part.ts';`),
    'b.orrery.ts': scenario('b'),
    'part.ts': 'export const kept = true;',
  });
  expect(await said()).toContain(`project ${folder}: 2 scenarios`);
  write('part.ts', 'export const kept = false;');
  const after = await said();
  expect(after).toContain('changed part.ts: 1 scenario');
  expect(after).toContain('✗ a');
  expect(await interrupted()).toBe(1);
});

test('watching continues after a syntax error or a deleted file @slow', async () => {
  const { said, interrupted } = watching({ 'a.orrery.ts': scenario('a'), 'b.orrery.ts': scenario('b') });
  await said();
  write('a.orrery.ts', 'export default {');
  expect(await said()).toMatch(/^changed a\.orrery\.ts\norrery: .*a\.orrery\.ts:1:/);
  rmSync(join(folder, 'b.orrery.ts'));
  expect(await said()).toBe('gone b.orrery.ts\n');
  write('a.orrery.ts', scenario('a'));
  expect(await said()).toContain('✓ a');
  write('c.orrery.ts', scenario('c'));
  expect(await said()).toContain('new c.orrery.ts: 1 scenario');
  expect(await interrupted()).toBe(0);
});

test('only the named file is watched @slow', async () => {
  const { said, interrupted } = watching({ 'a.ts': scenario('a'), 'b.orrery.ts': scenario('b') }, 'a.ts');
  expect(await said()).toContain('✓ a');
  write('b.orrery.ts', scenario('changed'));
  write('a.ts', scenario('a', 'const kept = false;'));
  expect(await said()).toMatch(/^changed a\.ts: 1 scenario/);
  expect(await interrupted()).toBe(1);
});
