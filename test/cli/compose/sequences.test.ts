/** A search keeps its request sequences until their inputs change, and respects the user's corrections. */
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { API, projects } from './project.ts';

const project = projects();

const post = (field, values) => ({
  post: {
    requestBody: {
      content: { 'application/json': { schema: { properties: { [field]: { type: 'string', enum: values } } } } },
    },
  },
});

/** A note needs a word that is also a secret. The coupon `spring` kills the server. */
const SERVER = `require('http').createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (body.includes('spring')) throw new Error('coupon');
  response.writeHead(request.url === '/notes' && body.includes(process.env.API_KEY) ? 201 : 400).end('{}');
}).listen(3000);`;

test('sequences are reused, explored again after a change, and never overwrite an edit @slow @long', () => {
  const paths = { '/notes': post('text', ['marmalade']), '/coupons': post('code') };
  const cwd = project({
    'compose.yaml': `${API.replace('build: .', 'build: ., env_file: app.env')}x-orrery:
  defaultChecks: { races: false, partialWrites: false, caches: false }`,
    'app.env': 'API_KEY=marmalade',
    'server.js': SERVER,
    'openapi.json': JSON.stringify({ openapi: '3.0.3', paths }),
  });
  const orrery = (args) => runOrrery(args.split(' '), { cwd });
  const search = () => orrery('search compose.yaml --seed 1 --schedules 1 --jobs 1 --no-shrink --out out --json');
  const file = join(cwd, 'out/shop.sequences.yaml');
  const writtenAt = () => statSync(file).mtimeMs;

  const first = search();
  const explored = writtenAt();
  expect(first.status).toBe(0);
  expect(readFileSync(file, 'utf8')).not.toContain('marmalade');
  const notes = JSON.parse(first.stdout).coverage.sessions[0].routes.find(({ route }) => route === 'POST /notes');
  expect(notes.succeeded).toBeGreaterThan(5);
  expect(JSON.parse(search().stdout).coverage).toEqual(JSON.parse(first.stdout).coverage);
  expect(writtenAt()).toBe(explored);

  appendFileSync(join(cwd, 'server.js'), '\n');
  search();
  expect(writtenAt()).toBeGreaterThan(explored);

  const edited = `${readFileSync(file, 'utf8')}  POST /coupons: [{ request: POST /coupons, body: { code: spring } }]\n`;
  writeFileSync(file, edited);
  appendFileSync(join(cwd, 'server.js'), '\n');
  const { status, stdout } = search();
  expect([status, readFileSync(file, 'utf8')]).toEqual([1, edited]);

  writeFileSync(file, '');
  writeFileSync(join(cwd, 'out/found.repro.json'), JSON.stringify(JSON.parse(stdout).findings[0].repro));
  expect(orrery('replay out/found.repro.json').stdout).toMatch(/identical/);
}, 180_000);
