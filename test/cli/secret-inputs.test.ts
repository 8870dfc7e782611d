/** An invented secret in each kind of input reaches the code, and appears in no output. */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { contentOf } from '../support/report-content.ts';

const newFolder = temporaryFolders('secret-inputs');
const TOKEN = 'INVENTED0tok5e2b8c4f7a';
const REPORTERS = ['list', 'github', 'junit=orrery-report/junit.xml', 'json=orrery-report/all.json'];

function project() {
  const cwd = newFolder();
  cpSync('test/fixtures/secrets', cwd, { recursive: true });
  mkdirSync(join(cwd, '.git'));
  writeFileSync(join(cwd, '.gitignore'), 'local.ts\n');
  return cwd;
}

function outputsOf(cwd, command, env = {}) {
  // A search always writes its reports.
  const reporters = command.startsWith('run') ? [...REPORTERS, 'html'] : REPORTERS;
  const args = [...command.split(' '), ...reporters.map((one) => `--reporter=${one}`)];
  const { status, stdout, stderr } = runOrrery(args, { cwd, env: { ...process.env, ...env } });
  const files = readdirSync(join(cwd, 'orrery-report'), { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => [file.name, contentOf(join(file.parentPath, file.name))]);
  return { status, texts: Object.fromEntries([['stdout', stdout], ['stderr', stderr], ...files]) };
}

const placesOf = (secret, texts) => Object.keys(texts).filter((name) => texts[name].includes(secret));

const SEARCH = '--seed 1 --schedules 2 --jobs 1 --budget 10';
const WITH_TOKEN = `parameter/design.yaml -p gateway.with.apiToken=${TOKEN}`;
const tokenOf = (n) => createHash('sha256').update(`user ${n}`).digest('base64url');

test.each([
  ['the host', `search host-environment.mjs ${SEARCH}`, TOKEN, { API_TOKEN: TOKEN }],
  ['an imported file', 'run imported-config/scenario.mjs', 'INVENTED0pw4c7d1e9f2a'],
  ['a Compose file', 'run compose-value/compose.yaml', 'INVENTED0key8b3f6a1d5c'],
  ['the 520th request of a load', 'run many-tokens/scenario.mjs', tokenOf(519)],
  ['a parameter', `run ${WITH_TOKEN}`, TOKEN],
  ['a parameter of a search', `search ${WITH_TOKEN} ${SEARCH}`, TOKEN],
  // The variable is too short to be a secret of the host.
  ['the request of a web node', 'run url.ts', 'k7Qx2Zp', { MAPS_API_KEY: 'k7Qx2Zp' }],
  ['a file that git ignores', 'run ignored/counter.ts', 'Settings of one developer'],
])('a secret from %s is in no output @slow', (_, command, secret, env = {}) => {
  const { status, texts } = outputsOf(project(), command, env);
  expect(status).toBe(1);
  expect(Object.keys(texts)).toContainEqual(expect.stringMatching(/\.html$/));
  expect(placesOf(secret, texts)).toEqual([]);
});

test('a report has the code of a scenario unless that is confidential @slow', () => {
  const cwd = project();
  const hasCode = () => placesOf('role:"app"', outputsOf(cwd, 'run imported-config/scenario.mjs').texts).length > 0;
  expect(hasCode()).toBe(false);
  writeFileSync(join(cwd, 'imported-config/config.json'), '{ "retries": 3 }');
  expect(hasCode()).toBe(true);
  writeFileSync(join(cwd, '.gitignore'), 'config.json\n');
  expect(hasCode()).toBe(false);
});

test('a replay asks for the secret of a parameter, and works with it @slow', () => {
  const cwd = project();
  const repro = Object.keys(outputsOf(cwd, `search ${WITH_TOKEN} ${SEARCH}`).texts).find((name) =>
    name.endsWith('.repro.json'),
  );
  const replay = (env) => runOrrery(['replay', join('orrery-report', repro)], { cwd, env: { ...process.env, ...env } });
  const variable = 'ORRERY_SECRET_GATEWAY_WITH_API_TOKEN';
  expect(replay({})).toMatchObject({ status: 2, stderr: expect.stringContaining(variable) });
  expect(replay({ [variable]: TOKEN }).status).toBe(0);
});
