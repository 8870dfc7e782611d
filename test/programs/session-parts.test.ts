import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Credentials } from '../../programs/clients/sessions/credentials.ts';
import { secretIn } from '../../programs/clients/sessions/mail.ts';
import { effectOf } from '../../programs/clients/sessions/step-resources.ts';
import { capture, fill } from '../../programs/clients/sessions/template.ts';
import { urlOn } from '../../programs/clients/sessions/transport.ts';
import { httpLoad } from '../../entries/programs.ts';
import { mergeSessions } from '../../sim/search/coverage/session-coverage.ts';

const url = new URL('http://api:3000/auth/login');
const message = (html) => ({ to: ['user1abcd@example.com'], subject: '', text: '', html });
const holds = (...parts) => fc.assert(fc.property(...parts), { seed: 1 });

test.each([
  [{ openapi: 'https://site.example/doc' }, 'openapi'],
  [{ openapi: true, rate: 5 }, 'rate'],
  [{ openapi: true, duplicates: 2 }, 'duplicates'],
  [{ users: 1, duplicates: 0.5 }, 'duplicates'],
  [{ steps: [{ request: 'GET /' }], duplicates: 0.5 }, 'duplicates'],
  [{ login: { email: 'a' } }, 'login'],
  [{ openapi: true, login: true }, 'login'],
  [{ steps: [null] }, 'steps'],
  [{ steps: [{ request: '/a' }] }, 'steps[0].request'],
  [{ steps: [{ request: 'GET /{{id}}', capture: { id: 'id' } }] }, 'steps[0].request'],
  [{ steps: [{ mail: 'a', capture: { id: '(' } }] }, 'steps[0].capture.id'],
  [{ steps: [{ request: 'GET /' }], headers: { a: '{{b}}' } }, 'headers'],
])('%j is rejected', (options, field) => {
  expect(() => httpLoad({ url, ...options })).toThrow(expect.objectContaining({ field: `httpLoad.${field}` }));
});

test('a captured value keeps its type in a body', async () => {
  await holds(fc.oneof(fc.string(), fc.integer(), fc.boolean()), (id) => {
    const value = capture('$.items[0].id', { body: JSON.stringify({ items: [{ id }] }) });
    expect(fill({ a: ['{{ id }}'], b: '#{{id}}' }, new Map([['id', value]]))).toEqual({ a: [id], b: `#${id}` });
  });
});

test('a link always leads to the service', async () => {
  await holds(
    fc.constantFrom('', '//', '@', '\\\\', 'https://site.example'),
    fc.string(),
    (start, rest) => urlOn(url, start + rest).origin === url.origin,
  );
});

test('the token of a link survives encoding, and a code is not confused with styles, years or names', async () => {
  await holds(fc.stringMatching(/^[\w+/=]{8,40}$/), (token) => {
    const html = `<img src="https://cdn.example/a.png?key=1"><a href="https://site.example/#/verify?a=1&amp;token&#x3D;${encodeURIComponent(token)}">`;
    expect(secretIn(message(html)).token).toBe(token);
  });
  expect(secretIn(message('<p style="color:#333333">2024 user1abcd: <b>8241</b> is your code')).code).toBe('8241');
  expect(secretIn(message('Welcome, user1abcd! https://site.example/getting-started'))).toBeUndefined();
});

test('cookies respect their paths and lifetimes', () => {
  const jar = new Credentials();
  const lines = ['a=1; Path=/; Max-Age=1', 'b=2', 'c=; Path=/; Expires=Thu, 01 Jan 1970 00:00:00 GMT', 'broken'];
  jar.observe({ url, body: '', headers: { 'set-cookie': lines } }, 0);
  expect(jar.headers('/auth/me', 1)).toEqual({ cookie: 'a=1; b=2' });
  expect(jar.headers('/authors', 1)).toEqual({ cookie: 'a=1' });
  expect(jar.headers('/', 1001)).toEqual({});
});

test('steps mark a resource, unless another write may remove it', () => {
  const create = { request: 'POST /carts', capture: { id: 'id' } };
  const steps = [create, ...['GET', 'PUT', 'DELETE'].map((method) => ({ request: `${method} /carts/{{id}}` }))];
  expect(steps.map((step) => effectOf(step, steps).action)).toEqual(['create', 'read', 'update', 'delete']);
  expect(effectOf(create, [...steps, { request: 'POST /checkout' }])).toBeUndefined();
});

test('the summaries of runs merge in any order, and a route that ever succeeded has no reason', async () => {
  const summary = fc.constantFrom(200, 403, 500).map((status) => ({
    load: 'users',
    sessions: 1,
    loggedIn: 1,
    mostReached: Number(status === 200),
    advice: [String(status)],
    routes: [
      { route: 'GET /', sent: 1, ...(status === 200 ? { succeeded: 1 } : { succeeded: 0, status, reason: 'no' }) },
    ],
  }));
  await holds(summary, summary, summary, (a, b, c) => {
    const merged = mergeSessions([a, b, c]);
    expect(mergeSessions([...mergeSessions([c, b]), a])).toEqual(merged);
    expect('reason' in merged[0].routes[0]).toBe([a, b, c].every((one) => one.mostReached === 0));
  });
});

test('a search reports the rejection that a logged-in user got', () => {
  const runs = [[400, 'connect ECONNREFUSED'], [401], [403], [500]].map(([status, reason]) => ({
    advice: [],
    routes: [{ route: 'GET /', sent: 1, succeeded: 0, status, reason }],
  }));
  expect(mergeSessions(runs)[0].routes[0].status).toBe(403);
});
