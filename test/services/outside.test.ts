import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { httpStub, smtp } from '../../entries/programs.ts';
import { parseForm } from '../../services/http-stub/call.ts';
import { routesFrom } from '../../services/http-stub/routes.ts';
import { Stub } from '../../services/http-stub/stub.ts';
import { Dialogue } from '../../services/smtp/dialogue.ts';
import { decodeMime } from '../../services/smtp/mime.ts';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

const run = (name, options) => simulate('test/services/outside', `scenarios.ts#${name}`, options);
const brownOut = (node, afterEffect) => [
  { kind: 'brown-out', node, at: '1900ms', for: '250ms', probability: 1, afterEffect },
];
const crash = [{ kind: 'kill', node: 'pay', at: '1015ms', for: '50ms' }];

test.each([
  ['careless', 'held', '200 200 200', []],
  ['careless', 'held', '200 503 200 200', brownOut('pay', false)],
  ['careless', 'violated', '200 500 200 200', brownOut('pay', true)],
  ['careless', 'violated', 'undefined 200 200 200', crash],
  ['careful', 'held', '200 500 200 200', brownOut('pay', true)],
  ['careful', 'held', 'undefined 200 200 200', crash],
  ['mistyped', 'undecided', '200 200 200', []],
])('once, for a %s client, is %s after %s @slow', async (name, status, statuses, faults) => {
  const { verdicts, lines } = await run(name, { faults });
  expect(lines('app').join(' ')).toBe(statuses);
  expect(verdicts).toMatchObject([{ status }]);
});

test.each([
  ['unmatched', 'missing-response', "'POST /refunds/:id'"],
  ['unknown', 'missing-stub', "httpStub({ hosts: ['api.other.test']"],
])('an %s call is named, and no check holds @slow', async (name, code, text) => {
  const { verdicts } = await run(name);
  expect(verdicts).toContainEqual(expect.objectContaining({ reason: code, message: expect.stringContaining(text) }));
  expect(new Set(verdicts.map(({ status }) => status))).toEqual(new Set(['undecided']));
});

test.each([
  ['250', [], [587, 465, 1025]],
  ['451', brownOut('mail', false), [587, 465]],
  ['end', brownOut('mail', true), [587, 465, 1025]],
])('mail arrives with and without TLS, and the last reply is %s @slow', async (last, faults, subjects) => {
  const { verdicts, lines, pilot } = await run('mailing', { faults, watch: true });
  expect(lines('app')).toEqual(['250', '250', last].map((code) => `250 334 235 503 250 250 354 ${code}`));
  expect(verdicts).toMatchObject([{ message: subjects.map((port) => `b@x.test ${port} .a`).join('; ') }]);
  const actions = pilot.steps.flatMap((step) => step.actions);
  expect(actions.filter(([verb, name]) => verb === 'receives' && name === 'SMTP message')).toHaveLength(3);
});

withGo(
  'a Go program trusts the stub and the mail server, and the run repeats',
  async () => {
    const { lines, verdicts, digest } = await run('go');
    expect(lines('app')).toEqual(['200 1', '200 100000', '<nil>', '<nil>']);
    expect(verdicts[0].message).toBe('b@x.test Go Hello');
    expect((await run('go')).digest).toBe(digest);
  },
  300_000,
);

test('the mail server responds to a malformed sender with 501 @slow', async () => {
  const { lines } = await run('malformedSender');
  expect(lines('app')[0].split(' ')[4]).toBe('501');
});

test.each([true, false])('AUTH is offered only on request: %s', (auth) => {
  expect(new Dialogue('mail', false, auth).respond('EHLO app').includes('AUTH')).toBe(auth);
});

test.each([
  ['MAIL FROM:<a@x.test>|AUTH PLAIN YQ==', '503 503'],
  ['HELO a|MAIL FROM:<>|MAIL FROM:<a@x.test>|RSET|MAIL FROM:<a@x.test> SIZE=1', '250 250 503 250 250'],
  ['EHLO a|MAIL FROM:<a>|MAIL FROM:a@x.test', '250 501 501'],
])('SMTP responds to %s with %s', (lines, expected) => {
  const dialogue = new Dialogue('mail', false, true);
  const codes = lines.split('|').map((line) => dialogue.respond(line).slice(0, 3));
  expect(codes.join(' ')).toBe(expected);
});

test.each([
  ['250', ['a.b+c@x.test', "o'neil@localhost", '"a b"@x.test', 'a@[127.0.0.1]', 'jörg@bücher.test', 'Postmaster']],
  ['501', ['', 'undefined', 'a@', '@x.test', 'a@b@x.test', 'a b@x.test', 'a..b@x.test', 'a@x.test.', 'a@x,test']],
])('SMTP responds with %s to the recipients %j', (code, addresses) => {
  const dialogue = new Dialogue('mail', false, true);
  for (const line of ['EHLO a', 'MAIL FROM:<a@x.test>']) dialogue.respond(line);
  const replies = addresses.map((one) => dialogue.respond(Buffer.from(`RCPT TO:<${one}>`).toString('latin1')));
  expect(replies.map((reply) => reply.slice(0, 3))).toEqual(addresses.map(() => code));
});

function caller(responses) {
  const stub = new Stub(routesFrom(responses, 'responses'), 0);
  return (path, body, headers = {}) => stub.respond({ method: 'POST', host: 'a', path, query: {}, headers, body });
}

test('the most specific route responds, with the values of the request', () => {
  const call = caller({
    '*': { body: 'any' },
    'POST /a/{id}': { body: ['{{body.n}}', '#{{params.id}}'] },
    'POST /a/b.c': { body: 'exact' },
  });
  expect(['/', '/a/b%20c', '/a/b.c/'].map((path) => call(path, { n: 1 }).body)).toEqual(['any', [1, '#b c'], 'exact']);
});

test('only an idempotency key with the same body repeats an id', () => {
  const call = caller({ '*': {} });
  const key = { 'idempotency-key': 'k' };
  const { body } = call('/', { a: 1, b: 2 }, key);
  expect(call('/', { b: 2, a: 1 }, key).body).toEqual(body);
  expect(call('/', { a: 1, b: 2 }).body).not.toEqual(body);
  expect(call('/', { a: 2 }, key).status).toBe(400);
});

test('forms nest and repeat their fields, whatever the names', () => {
  expect(JSON.stringify(parseForm('a[b]=1&c[]=2&c[]=3&__proto__[d]=4'))).toBe(
    '{"a":{"b":"1"},"c":["2","3"],"__proto__":{"d":"4"}}',
  );
});

test('MIME decoding restores any text, and accepts any truncation', async () => {
  const property = fc.property(
    fc.string({ unit: 'grapheme' }),
    fc.constantFrom('\r\n', '\n'),
    fc.nat(500),
    (text, newline, cut) => {
      const base64 = Buffer.from(text).toString('base64');
      const quoted = Buffer.from(text).toString('hex').replace(/../g, '=$&');
      const message = [
        `Subject: =?UTF-8?B?${base64}?=\n =?utf-8?q?${quoted}?= =?iso-8859-1?Q?_=E9?=`,
        'content-type: multipart/mixed;\n\tboundary="a+"\n\n--a+\nContent-Type: multipart/alternative; boundary=a+1\n',
        `--a+1\nContent-Transfer-Encoding: Quoted-Printable\n\n${quoted.replace(/.{9}/g, '$&=\n')}`,
        `--a+1\nContent-Type: text/html\nContent-Transfer-Encoding: base64\n\n${base64}\n--a+1--`,
        '--a+\nContent-Disposition: attachment\n\nfile\n--a+--',
      ]
        .join('\n')
        .replaceAll('\n', newline);
      expect(decodeMime(message)).toEqual({ subject: `${text}${text} é`, text, html: text });
      expect(() => decodeMime(message.slice(0, cut))).not.toThrow();
    },
  );
  await fc.assert(property, { seed: 1 });
});

const responding = (response) => () => httpStub({ responses: { 'GET /': response } });

test.each([
  ['smtp.port', () => smtp({ port: '25' })],
  ['httpStub.hosts', () => httpStub({ hosts: ['https://api.test'] })],
  ['httpStub.responses', () => httpStub({ responses: { '/charges': {} } })],
  ['GET /.status', responding({ status: 99 })],
  ['GET /.status', responding({ status: 402, once: 'body' })],
  ['GET /.once', responding({ once: 'order' })],
  ['GET /.headers', responding({ headers: { 'a b': '1' } })],
  ['GET /.body', responding({ body: () => 1 })],
  ['{{id}}', responding({ body: { id: '{{id}}' } })],
])('an invalid option is rejected: %s', (place, create) => expect(create).toThrow(place));
