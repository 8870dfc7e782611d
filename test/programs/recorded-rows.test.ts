import { expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

test('a trace names the file of a write, and the cause of exit code 13', async () => {
  const folder = project({
    'main.mjs': `import fs from 'node:fs'; fs.writeFileSync('wal-0001.log', 'a'); await new Promise(() => {});`,
  });
  const { trace } = await simulate(folder, { app: { main: 'main.mjs' } }, { record: true, duration: '1s' });
  expect(JSON.stringify(trace)).toContain('"wal-0001.log"');
  expect(JSON.stringify(trace)).toMatch(/exit code 13.*top-level await/);
});

test('a client whose awaited operation is withheld keeps waiting', async () => {
  const folder = project({
    'main.mjs': `for (const input of [1, 2]) await orrery.operation({ f: 'write', input }, async () => input);`,
  });
  const exitWith = async (app) => {
    const options = { operations: { perClient: { app } }, duration: '1s' };
    const { states, operations } = await simulate(folder, { app: { main: 'main.mjs' } }, options);
    expect(operations).toHaveLength(app);
    return states.app.exitCode ?? 'running';
  };
  expect([await exitWith(1), await exitWith(2)]).toEqual(['running', 0]);
});

test('an error leaves the outcome of an operation unknown, unless it is marked as a definite failure', async () => {
  const folder = project({
    'main.mjs': `const isDefiniteFailure = (error) => error.message === 'full';
      const cases = [['full', { isDefiniteFailure }], ['late', { isDefiniteFailure }], ['full'], ['full', { definite: 1 }]];
      for (const [text, options] of cases)
        try { await orrery.operation({ f: 'write' }, () => Promise.reject(new Error(text)), options); }
        catch (error) { console.log(error.message); }`,
  });
  const { operations, states } = await simulate(folder, { app: { main: 'main.mjs' } }, { duration: '1s' });
  expect(operations.map(({ outcome }) => outcome)).toEqual(['fail', 'info', 'info']);
  expect(states.app.output).toEqual(['full', 'late', 'full', expect.stringContaining('isDefiniteFailure')]);
});
