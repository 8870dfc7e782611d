import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';
import { temporaryProjects } from './project.ts';

const folder = temporaryProjects()({
  'app.js': `const controller = new AbortController();
    setTimeout(async () => {
      const any = AbortSignal.any([controller.signal, AbortSignal.timeout(5000)]);
      setTimeout(() => controller.abort('stopped'), 10);
      await require('util').aborted(any, globalThis);
      console.log(any.reason, await require('stream').Readable.from([1]).map((n) => n + 1, { signal: new AbortController().signal }).toArray());
    }, 100);`,
  'scenario.ts': `import { defineScenario, holds } from 'orrery';
    import { machines } from 'orrery/programs';
    export default defineScenario({
      name: 'signals', question: 'Do they abort?', duration: '1s', recovery: false, expect: holds(),
      build: ({ world }) => machines(world, { app: { main: 'app.js', instances: 2 } }),
    });`,
});

test("a process's signals keep working after another process has loaded AbortSignal @slow", async () => {
  const { output } = await runFile(join(folder, 'scenario.ts'));
  expect(output.lines.map(({ text }) => text)).toEqual(['stopped [ 2 ]', 'stopped [ 2 ]']);
});
