/** Which values of a load are masked. All credentials are made up. */
import { expect, test } from '@jest/globals';
import { credentialMasker, registryOf } from '../../sim/secrets/registry.ts';
import { grpcLoad } from '../../programs/clients/load/grpc-load.ts';
import { httpLoad } from '../../programs/http-load.ts';
import { newWorld } from '../support/bare-world.ts';

const TOKEN = 'u7Kq2Zx9Lm4Rb8Tw3Hc';
const UUID = '0b9f6c1e-52aa-4f0e-9d37-7c41e8a2b6d5';

function secretsFor(requests, others = []) {
  const world = newWorld();
  registryOf(world).add(others);
  credentialMasker(world, 'users')(requests);
  return registryOf(world);
}

test.each([
  [{ headers: { Authorization: 'Bearer rainbow' } }, 'rainbow'],
  [{ headers: { authorization: `Basic ${btoa('ann:rainbow')}` } }, 'rainbow'],
  [{ headers: { Cookie: 'theme=dark; connect.sid=s%3Arain.b0w' } }, 's%3Arain.b0w'],
  [{ headers: { Cookie: `remember=${UUID}` } }, UUID],
  [{ headers: { 'X-Api-Key': 'rainbow' } }, 'rainbow'],
  [{ headers: { 'Subscription-Key': UUID } }, UUID],
  [{ headers: { 'X-Shop': TOKEN } }, TOKEN],
  [{ headers: { authorization: `Key {{username}}:${TOKEN}` } }, TOKEN],
  [{ request: 'GET /feed?format=json&api_key=rain%2Bbow' }, 'rain%2Bbow'],
  [{ request: `GET /maps?key=${TOKEN}&id={{id}}` }, TOKEN],
  [{ request: `POST /hooks/${TOKEN}` }, TOKEN],
  [{ body: { users: [{ newPassword: 'blue whale' }] } }, 'blue whale'],
  [{ body: { apiKey: { value: 'rainbow' } } }, 'rainbow'],
  [{ body: { pin: 4821 } }, '4821'],
  [{ body: Buffer.from('{"client_secret":"rainbow"}') }, 'rainbow'],
  [{ body: Buffer.from('{"name":"Zoë","password":"rainbow"}') }, 'rainbow'],
  [{ body: 'user%5Bname%5D=ann&user%5Bpassword%5D=rainbow' }, 'rainbow'],
  [{ body: { query: 'mutation { login(password: "rainbow") { id } }' } }, 'rainbow'],
  [{ body: '<login><password>rainbow</password></login>' }, 'rainbow'],
  [{ form: { password: 'rain"b=w' } }, 'rain"b=w'],
  [[new URL('http://ann:rainbow@api:3000/')], 'rainbow'],
])('%j masks %s, and a repro restores it', (request, secret) => {
  expect(secretsFor(request).mask(`got ${secret}`)).toMatch(/^got \[masked users [\w .-]+\]$/);
  const stored = JSON.parse(JSON.stringify(request));
  const masked = secretsFor(request).mask(stored);
  expect(JSON.stringify(masked)).not.toContain(secret);
  expect(secretsFor(request).unmask(masked)).toEqual(stored);
});

test.each([
  { headers: { Authorization: 'Bearer {{token}}', Cookie: 'theme=dark', Accept: 'application/vnd.api+json' } },
  { headers: { 'Idempotency-Key': TOKEN, 'X-Request-Id': UUID } },
  { request: `PUT /keys/user-1234/${UUID}?sort_key=createdAt`, capture: { token: 'user.token' } },
  { body: { key: 'user-1234', value: 'v-20300101', productId: TOKEN, owner: '64b7f0c2a1d3e4f5a6b7c8d9' } },
  { body: { password: 'Secret-{{unique}}', token: 'expired', session: 'morning', author: 'Ann Lee' } },
])('%j stays readable', (request) => {
  expect(secretsFor(request).mask(request)).toEqual(request);
});

test('a repro restores the texts that only resemble a credential', () => {
  const body = { password: 'alice2030+x', username: 'alice2030', shout: 'ALICE2030+X' };
  const step = { request: 'POST /login?password=alice2030%2Bx', body };
  expect(secretsFor(step).unmask(secretsFor(step).mask(step))).toEqual(step);
});

test('a credential that an env file has too is restored by either name', () => {
  const step = { body: { token: TOKEN } };
  const both = secretsFor(step, [{ name: 'API_TOKEN', value: TOKEN }]);
  expect(both.mask(step)).toEqual({ body: { token: '[masked API_TOKEN]' } });
  expect(both.unmask(secretsFor(step).mask(step))).toEqual(step);
});

test.each([
  () => httpLoad({ url: 'http://api', login: { request: 'POST /login', body: { password: TOKEN } } }),
  () => httpLoad({ url: 'http://api', rate: 1, headers: { authorization: `Bearer ${TOKEN}\n` } }),
  () => grpcLoad({ target: `ann:${TOKEN}`, rate: 1, metadata: { authorization: TOKEN } }),
])('the error about invalid option %# has no credential', (create) => {
  expect(create).toThrow(expect.objectContaining({ name: 'ConfigError', message: expect.not.stringContaining(TOKEN) }));
});
