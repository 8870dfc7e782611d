/** Which values of a recording are masked. All credentials are made up. */
import { expect, test } from '@jest/globals';
import { readRecording } from '../../programs/clients/har/recording.ts';
import { bodyOf } from '../../programs/clients/sessions/step-body.ts';
import { fill, fillText, percentDecoded } from '../../programs/clients/sessions/template.ts';
import { Mask } from '../../sim/secrets/mask.ts';
import { entry, harText, withFile } from './har/builder.ts';

const TOKEN = 'u7Kq2Zx9Lm4Rb8Tw3Hc';
const UUID = '0b9f6c1e-52aa-4f0e-9d37-7c41e8a2b6d5';
const FORM = { type: 'application/x-www-form-urlencoded' };
const post = (body, more) => entry('POST /things', body, {}, more);
const upload = (head, text) =>
  post(`--b\r\nContent-Disposition: form-data; ${head}\r\n\r\n${text}\r\n--b--\r\n`, {
    type: 'multipart/form-data; boundary=b',
  });

/** Returns a request's step, its mask, and the decoded text that it sends with its fallbacks. */
function replay(recorded) {
  const {
    steps: [step],
    values,
    secrets,
  } = withFile(harText([recorded]), (har) => readRecording({ har }, new URL('http://api:3000'), '.'));
  const all = new Map(Object.entries(values));
  for (const [name, [, fallback]] of Object.entries(step.set ?? {})) all.set(name, fill(fallback, all));
  const body = `${bodyOf(step, all).body}`;
  const parts = [
    fillText(step.request, all, percentDecoded),
    ...Object.values(fill(step.headers, all)),
    ...Object.values(fill(step.form ?? {}, all)),
    body,
  ];
  return { step, body, sent: parts.join('\n'), mask: new Mask().add(secrets) };
}

function expectMasked(recorded, secret) {
  const { step, sent, mask } = replay(recorded);
  expect(sent).toContain(secret);
  expect(mask.text(sent)).not.toContain(secret);
  // A repro stores the step, so masking must find nothing in it.
  expect(mask.data(step)).toEqual(step);
}

const placesOf = (name, value) => [
  post({ outer: [{ [name]: value }] }),
  post({ settings: JSON.stringify({ [name]: value }) }),
  post({ query: `mutation { addThing(${name}: ${JSON.stringify(value)}) { id } }` }),
  post(`${new URLSearchParams({ [`outer[${name}]`]: value })}`, FORM),
  upload(`name="${name}"`, value),
  post({}, { headers: { [name.replace(/[A-Z]/g, '-$&')]: value } }),
  entry(`POST /things?${new URLSearchParams({ [name]: value })}`),
];

test.each([
  ...['sig', 'mapsKey', 'key', 'code', 'anything', 'clientId', 'clientKey', 'name'].map((name) => [name, TOKEN, TOKEN]),
  ...Object.entries({
    passphrase: 'blue whale',
    dbPw: '{sunflower',
    salt: 'pretzel',
    licence: 'ABCD-EFGH-IJKL',
    recovery: 'ladder mango orbit velvet',
    hmac: 'q8+Zr/2kLp0aa==',
    subscription: UUID,
    pin: 4821,
    passcode: 730_519,
    pan: 4_000_056_655_665_556,
    card: '4000 0566 5566 5556',
  }).map(([name, value]) => [name, value, `${value}`]),
  ['source', 'postgres://app:moon%40light@db/shop', 'moon%40light'],
  ['remote', `https://${TOKEN}@git.test/a`, TOKEN],
  ['feed', 'https://feed.test/v1?format=json&apikey=rainbow', 'rainbow'],
  ['webhook', 'https://hooks.test/quiet/door', 'quiet/door'],
  ['store', 'Server=db;Password=rainbow', 'rainbow'],
  ['text', `Use ${TOKEN}, please.`, TOKEN],
])('%s: %j is sent and masked in every place', (name, value, secret) => {
  for (const recorded of placesOf(name, value)) expectMasked(recorded, secret);
  expect(JSON.parse(replay(post({ [name]: value })).body)).toEqual({ [name]: value });
});

test.each([
  ['a path', entry(`POST /feeds/${TOKEN}/items`), TOKEN],
  ["a webhook's path", entry(`GET /hooks/${UUID}`), UUID],
  ['XML', post('<a><password>rainbow</password></a>', { type: 'text/xml' }), 'rainbow'],
  ['a file', upload('name="f"; filename="a.txt"', 'A=1\nDB_PASS=rainbow'), 'rainbow'],
  ['a list in a string', post({ list: JSON.stringify([TOKEN]) }), TOKEN],
  ['a wrapped value', post({ apiKey: { value: 'rainbow' } }), 'rainbow'],
  ['a key', post({ [TOKEN]: true }), TOKEN],
  ['a query without a name', entry(`POST /things?${TOKEN}`), TOKEN],
])('a secret in %s is sent and masked', (_, recorded, secret) => expectMasked(recorded, secret));

test('recorded cookies and the user of the URL are not kept', () => {
  const { step, sent } = replay(
    entry(`POST http://ann:${TOKEN}@localhost:3000/things`, {}, {}, { headers: { Cookie: `a=${TOKEN}` } }),
  );
  expect(JSON.stringify([step, sent])).not.toContain(TOKEN);
});

test.each(
  Object.entries({
    title: 'Notes of the meeting on 3 March (draft)',
    comment: 'please leave it at the door',
    street: '221B Baker Street',
    city: 'Düsseldorf',
    author: 'Jane Austen',
    keyword: 'garden',
    sortKey: 'balance',
    sort: '-createdAt',
    status: 'AWAITING_PAYMENT',
    contact: 'ann@corp.test',
    phone: '+1 555 010-9999',
    due: '2025-03-01T10:00:00.000Z',
    at: 1_740_823_200_000,
    latitude: -33.868_819_7,
    credits: 5000,
    productId: UUID,
    article: 'SKU-2025-001',
    seat: 'AB123456',
    zone: 'Europe/Berlin',
    image: 'https://cdn.test/images/photo.png?width=200',
  }),
)('%s: %j stays readable', (name, value) => {
  for (const recorded of placesOf(name, value)) expect(replay(recorded).mask.isEmpty).toBe(true);
});

test.each(['/trpc/shoppingCart.addItem', '/api/oauth2callback', `/items/${UUID}`, '/reports/2025-03-01'])(
  'the route %s stays readable',
  (path) => {
    const { step, mask } = replay(
      entry(`GET ${path}`, undefined, {}, { headers: { 'X-Requested-With': 'XMLHttpRequest' } }),
    );
    expect([step.request, mask.isEmpty]).toEqual([`GET ${path}`, true]);
  },
);
