/** `orrery import` reads files, folders and the files that they refer to. */
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { compose, deployment, env, manifests, service } from '../design/import/imported.ts';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('import');

function project(files: Record<string, string>): string {
  const folder = mkdtempSync(join(root, 'project-'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const components = async (...args: string[]) => parse((await attempt(['import', ...args])).out.join('\n')).components;

test('a folder is a Compose project with its override and .env, and a file is only itself', async () => {
  const folder = project({
    'compose.yaml': compose({ web: { scale: '${ORRERY_TEST_SCALE}' }, extra: { profiles: ['more'] } }),
    'compose.override.yml': compose({ web: { cpus: 8 } }),
    '.env': 'ORRERY_TEST_SCALE=3',
    'other.env': 'ORRERY_TEST_SCALE=4',
  });
  expect((await components(folder)).web).toMatchObject({ instances: 3, cores: 8 });
  expect(
    await components('--profile', 'more', '--env-file', join(folder, 'other.env'), join(folder, 'compose.yaml')),
  ).toMatchObject({
    web: { instances: 4, cores: 2 },
    extra: {},
  });
});

test('a folder of manifests is read with its subfolders, and warnings go to stderr', async () => {
  const folder = project({
    'web.yaml': manifests(deployment('web', env({ API_URL: 'http://api', OTHER_URL: 'http://missing' }))),
    'api/all.yml': manifests(deployment('api'), service('api')),
    'values.yaml': 'services: [not a manifest]',
  });
  const { code, out, err } = await attempt(['import', folder]);
  expect([code, parse(out.join('\n')).components.web.calls, err]).toEqual([
    0,
    { api: {} },
    expect.stringContaining('missing'),
  ]);
});

test('`-` reads stdin', async () => {
  const stdin = Object.getOwnPropertyDescriptor(process, 'stdin') as PropertyDescriptor;
  Object.defineProperty(process, 'stdin', {
    configurable: true,
    value: Readable.from([Buffer.from(manifests(deployment('web')))]),
  });
  try {
    expect(await components('-')).toMatchObject({ web: { type: 'server' } });
  } finally {
    Object.defineProperty(process, 'stdin', stdin);
  }
});

test.each([
  ['an empty folder', {}],
  ['a Helm chart', { 'Chart.yaml': 'apiVersion: v2' }],
])('%s is a usage error', async (_what, files) => {
  expect(await attempt(['import', project(files)])).toMatchObject({ code: 2, out: [] });
});

test('--env-file is repeatable, and the last file wins', async () => {
  const folder = project({
    'compose.yaml': compose({ web: { scale: '${ORRERY_TEST_SCALE}', cpus: '${ORRERY_TEST_CPUS}' } }),
    'a.env': 'ORRERY_TEST_SCALE=3\nORRERY_TEST_CPUS=8',
    'b.env': 'ORRERY_TEST_SCALE=4',
  });
  const { web } = await components(folder, '--env-file', join(folder, 'a.env'), '--env-file', join(folder, 'b.env'));
  expect(web).toMatchObject({ instances: 4, cores: 8 });
});

test('--source reads the code of each service, follows no links, and must be a folder', async () => {
  const folder = project({
    'compose.yaml': compose({ shop: { ports: ['80:80'] }, cart: {}, audit: {} }),
    'src/shop/app.js': 'fetch("http://cart")',
    'outside/app.js': 'fetch("http://audit")',
  });
  symlinkSync(join(folder, 'outside'), join(folder, 'src/shop/linked'));
  symlinkSync(join(folder, 'outside/app.js'), join(folder, 'src/shop/linked.js'));
  expect((await components(folder, '--source', join(folder, 'src'))).shop.calls).toEqual({ cart: {} });
  expect(await attempt(['import', folder, '--source', join(folder, 'missing')])).toMatchObject({ code: 2, out: [] });
});

test('a .env in Windows-1252 is read, and one that is not text is rejected', async () => {
  const folder = project({ 'compose.yaml': compose({ web: { scale: '${ORRERY_TEST_SCALE:-1}' } }) });
  writeFileSync(join(folder, '.env'), Buffer.from('# café\r\nORRERY_TEST_SCALE=5\r\n', 'latin1'));
  expect((await components(folder)).web.instances).toBe(5);
  writeFileSync(join(folder, '.env'), Buffer.from([0, 0, 0, 0xe9, 0]));
  expect(await attempt(['import', folder])).toMatchObject({ code: 2, err: expect.stringContaining('.env') });
});
