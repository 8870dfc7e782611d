import { relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { startOf } from '../../programs/node/project/program.ts';
import { ConfigError } from '../../sim/index.ts';
import { temporaryProjects } from './project.ts';

const SHIM = `#!/bin/sh
basedir=$(dirname "$0")
export NODE_PATH="/store/node_modules"
if [ -x "$basedir/node" ]; then
  exec "$basedir/node"  "$basedir/../tool/cli.js" "$@"
else
  exec node  "$basedir/../tool/cli.js" "$@"
fi`;

const folder = temporaryProjects()({
  'package.json': {
    main: 'app.js',
    workspaces: ['packages/*'],
    scripts: {
      start: 'npm run serve -- --port 1',
      serve: 'A="x y" node app',
      loop: 'npm run loop',
      both: 'tsc && node dist/main.js',
      prehooked: 'tsc',
      hooked: 'node app.js',
    },
  },
  'app.js': '',
  'src/main.ts': '',
  'run.sh': '#!/bin/bash\nnode app.js',
  '.env': 'A=dotenv',
  'packages/api/package.json': { name: '@org/api', scripts: { start: 'node api.js' } },
  'packages/api/api.js': '',
  'node_modules/tool/package.json': {},
  'node_modules/tool/cli.js': '#!/usr/bin/env node',
  'node_modules/.bin/linked': { link: '../tool/cli.js' },
  'node_modules/.bin/shimmed': SHIM,
});
const start = (options) => startOf(options, 'machines.app', folder);

test.each([
  ['npm start', 'app.js --port 1', 'x y'],
  ['yarn serve -v', 'app.js -v', 'x y'],
  ['pnpm run serve', 'app.js', 'x y'],
  ['node --run serve', 'app.js', 'x y'],
  ['npm run hooked --ignore-scripts', 'app.js'],
  ['npm start -w @org/api', 'packages/api/api.js'],
  ['pnpm --filter api start', 'packages/api/api.js'],
  ['yarn workspace @org/api start', 'packages/api/api.js'],
  ['cd packages/api && npm start', 'packages/api/api.js'],
  ['export A=1; node . ${PORT:-80} "$A" \'$A\' 2>&1 > out.log', 'app.js 80 1 $A', '1'],
  ['node --max-old-space-size=9 --title web app.js --flag', '--max-old-space-size=9 --title web app.js --flag'],
  ['dotenv -- node app.js | npx pino-pretty -c', 'app.js', 'dotenv'],
  ['A=1 \\\n  node app.js \\\n  --flag', 'app.js --flag', '1'],
  ["# Starts it.\nnode app.js a#b '#c' # it's a comment; really", 'app.js a#b #c'],
  ['export A=1; node app.js ${PORT:-$A} "${PORT:-x$A}"', 'app.js 1 x1', '1'],
  ['nodemon -w src --inspect', '--inspect app.js'],
  ["nodemon --exec 'ts-node -T' src/main.ts", '--require ts-node/register src/main.ts'],
  [
    'ts-node-dev --respawn -r tsconfig-paths/register src/main',
    '--require ts-node/register -r tsconfig-paths/register src/main.ts',
  ],
  ['npx tsx watch --env-file .env src/main.ts', '--import tsx --env-file .env src/main.ts', 'dotenv'],
  ['nest start --watch -- a', 'src/main.ts a'],
  ['nest start --entryFile main.js', 'src/main.ts'],
  ['babel-node -x .js app.js', '--require @babel/register app.js'],
  ['./run.sh', 'app.js'],
  ['A=1; node app.js ${A:+-v} ${B:-${A}}', 'app.js -v 1'],
  ['test -f app.js && exec node app.js a; node app.js b', 'app.js a'],
  ['set -a; . ./.env; node app.js || exit 1', 'app.js', 'dotenv'],
  ['set A=1&& node app.js', 'app.js', '1'],
  ['cross-env A="x y" tini -- env -u B node app.js &', 'app.js', 'x y'],
  ['dotenv -v "A=x y" -- node app.js', 'app.js', 'x y'],
  ['linked serve', 'node_modules/tool/cli.js serve'],
  ['pnpm exec shimmed', 'node_modules/tool/cli.js'],
])('%s starts %s', (command, expected, variable = undefined) => {
  const { execArgv, main, args, env } = start({ command });
  expect([...execArgv, relative('/app', main), ...args].join(' ')).toBe(expected);
  expect(env.A).toBe(variable);
});

test.each(['linked', 'shimmed'])('the executable %s runs in the project that installed it', (name) => {
  const expected = { main: '/app/node_modules/tool/cli.js', cwd: '/app', root: '/app' };
  expect(start({ main: `node_modules/.bin/${name}` })).toMatchObject(expected);
});

test('a package of a workspace sees the whole workspace', () => {
  expect(start({ main: 'packages/api/api.js' })).toMatchObject({ root: '/app/packages/api' });
});

test.each([
  [{ command: 'npm run both' }, /"tsc".*build the project first.*"node dist\/main.js"/],
  [{ command: 'A=$(hostname) node app.js' }, /hostname/],
  [{ command: 'if [ -f /etc/role ]; then node app.js a; else node app.js b; fi' }, /\/etc\/role/],
  [{ command: 'node app.js || node app.js again' }, /depends on/],
  [{ command: 'node app.js "a' }, /syntax error/],
  [{ command: 'false && node app.js' }, /status 1/],
  [{ command: 'npm run hooked' }, /prehooked.*--ignore-scripts/],
  [{ command: 'npm run none' }, /no script "none".*serve/],
  [{ command: 'npm run loop' }, /cycle/],
  [{ command: 'node app.js & node app.js' }, /own machine/],
  [{ command: 'node $(locate app)' }, /substitution/],
  [{ command: 'node -e 1' }, /entry file/],
  [{ command: 'node --test app.js' }, /"node --test" is not supported/],
  [{ command: 'python app.py' }, /"python"/],
  [{ command: 'sh none.sh' }, /none\.sh/],
  [{ main: 'run.sh' }, /shell script/],
  [{ command: 'npm start', cwd: 'none' }, /app\.cwd/],
  [{ main: 'dist/main.js' }, /build the project first.*src\/main\.ts/],
  [{ main: 'build/other.js' }, /build the project first/],
  [{}, /app\.main/],
  [{ main: 'app.js', command: 'npm start' }, /not both/],
  [{ main: 'app.js', execArgv: ['--env-file=none'] }, /--env-file/],
  [{ main: 'app.js', execArgv: ['--require'] }, /app\.execArgv/],
  [{ main: 'app.js', env: { NODE_OPTIONS: 'app.js' } }, /NODE_OPTIONS/],
  [{ main: 'app.js', args: 'a' }, /app\.args/],
  [{ main: 'app.js', files: { a: 1 } }, /app\.files\.a/],
  [{ main: 'app.js', alias: { a: './none.js' } }, /app\.alias\.a/],
])('%j is rejected', (options, message) => {
  expect(() => start(options)).toThrow(ConfigError);
  expect(() => start(options)).toThrow(message);
});
