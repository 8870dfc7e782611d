import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

async function expectTraces(main, execArgv) {
  const programs = {
    server: { main, execArgv, cwd: '.', args: ['serve'] },
    client: { main, execArgv, cwd: '.', args: ['server'] },
    plain: { main, args: ['serve'] },
    untraced: { main, args: ['plain'] },
  };
  const { lines, before, after } = await throughCrash('opentelemetry', programs, 'server');
  for (const linesOf of [before, after]) {
    const [, trace] = /header 00-(\w{32})-\w{16}-01/.exec(linesOf('client').join()) ?? [];
    expect(linesOf('server')).toEqual([`span 1 ${trace}`]);
    expect(linesOf('client').filter((line) => line.startsWith('span'))).toEqual([`span 2 ${trace}`]);
  }
  expect(lines('untraced')).toEqual(['header none', 'header none']);
  expect(lines('plain')).toEqual([]);
}

test('@opentelemetry/instrumentation-http, @opentelemetry/sdk-node: traces a request across two machines with `--require`', async () => {
  await expectTraces('app.cjs', ['--require', './tracing.cjs']);
}, 120_000);

test('@opentelemetry/instrumentation-http, import-in-the-middle: traces ES modules with `--import` and `module.register`', async () => {
  await expectTraces('app.mjs', ['--import', './tracing.mjs']);
}, 120_000);
