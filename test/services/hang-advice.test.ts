/** The advice about a call on a half-open connection fits the settings that the program has. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const project = temporaryProjects();
const POP = String.raw`require('net').connect(6379, 'cache', function () { this.write('*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$1\r\n0\r\n'); }).resume()`;

test.each([
  ['', /needs a timeout or TCP keep-alive/],
  ['.on("connect", function () { this.setKeepAlive(true); })', /keep-alive is on.*two hours.*initial delay/],
  ['.setKeepAlive(true, 10_800_000)', /keep-alive is on.*after (3 ?h|180 ?m|10800)/],
  ['.setKeepAlive(true, 600_000)', undefined],
  ['.setTimeout(600_000, () => process.exit())', undefined],
  ['.setKeepAlive(true, 1_000).on("error", () => {})', undefined, undefined],
])('a long poll with "%s" @slow', async (setting, finding) => {
  const folder = project({
    'app.cjs': POP + setting,
    'all.mjs': `import { redis } from ${JSON.stringify(resolve('entries/programs.ts'))};
      export const all = () => ({ programs: { cache: redis(), app: { main: 'app.cjs' } } });`,
  });
  const faults = [{ kind: 'crash', node: 'cache', at: '2s', for: '1s' }];
  const { verdicts } = await simulate(folder, 'all.mjs#all', {
    duration: '25s',
    faults,
    settings: { defaultChecks: true },
  });
  const matching = (pattern) => (pattern === undefined ? [] : [expect.stringMatching(pattern)]);
  expect(verdicts.flatMap(({ witness }) => witness?.sentence ?? [])).toEqual(matching(finding));
});

withServer(
  'statement_timeout is not taken for a timeout of the client @slow',
  async () => {
    const folder = project({
      'app.cjs': `const { Pool } = require(${JSON.stringify(resolve('node_modules/pg'))});
        new Pool({ host: 'db', user: 'postgres', statement_timeout: 9000 }).query('select pg_sleep(5)');`,
      'all.mjs': `import { postgres } from ${JSON.stringify(resolve('entries/programs.ts'))};
        export const all = () => ({ programs: { db: postgres(), app: { main: 'app.cjs' } } });`,
    });
    const faults = [{ kind: 'crash', node: 'db', at: '2s', for: '1s' }];
    const options = { duration: '25s', faults, settings: { defaultChecks: true } };
    const { verdicts } = await simulate(folder, 'all.mjs#all', options);
    expect(verdicts.flatMap(({ witness }) => witness?.sentence ?? [])).toEqual([
      expect.stringContaining('statement_timeout'),
    ]);
  },
  300_000,
);
