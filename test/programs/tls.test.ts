/** TLS and HTTPS between simulated machines, and the test certificate authority. */
import { createPrivateKey, generateKeyPairSync, getCipherInfo, sign, X509Certificate } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { testAuthority } from '../../entries/programs.ts';
import { OID } from '../../programs/os/tls/certificate.ts';
import { encode, encodeTime, TAG, toPem } from '../../programs/os/tls/der.ts';
import { ConfigError, crash, loss } from '../../sim/index.ts';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/tls';
const { issue } = testAuthority();
const other = testAuthority('other');

/** Returns a self-signed certificate for `api` that is valid during the year 2000, and its key. */
function selfSigned() {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const sequence = (...parts) => encode(TAG.sequence, ...parts);
  const oid = (hex) => encode(TAG.oid, Buffer.from(hex, 'hex'));
  const name = sequence(encode(TAG.set, sequence(oid(OID.commonName), encode(TAG.text, Buffer.from('api')))));
  const algorithm = sequence(oid(OID.ed25519));
  const validity = sequence(encodeTime(Date.UTC(2000, 0)), encodeTime(Date.UTC(2001, 0)));
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const body = sequence(encode(TAG.integer, Buffer.of(1)), algorithm, name, validity, name, spki);
  const der = sequence(body, algorithm, encode(TAG.bits, Buffer.of(0), sign(null, body, privateKey)));
  return { cert: toPem('CERTIFICATE', der), key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}

const program = (name, { cert, key }, env = {}) => ({ main: `${name}.mjs`, env: { CERT: cert, KEY: key, ...env } });

/** Runs a client against a server with this certificate. */
const request = (certificate, client = {}, { server, ...options } = {}) =>
  simulate(FOLDER, { api: program('server', certificate, server), client: { main: 'client.mjs', ...client } }, options);

test('certificate errors, mutual TLS, sessions, SNI, ALPN and upgrades behave as in Node @slow', async () => {
  const certificates = {
    good: issue(['api', '127.0.0.1']),
    expired: issue('api', { validTo: '2001-01-01' }),
    future: issue('api', { validFrom: '2190-01-01' }),
    misnamed: issue('other'),
    foreign: other.issue('api'),
    foreignExpired: other.issue('api', { validTo: '2001-01-01' }),
    user: issue('alice', { usage: 'client' }),
  };
  const env = { CERTIFICATES: JSON.stringify(certificates) };
  const expected = await inPlainNode(`${FOLDER}/features.mjs`, { env });
  const { lines } = await simulate(FOLDER, { box: { main: 'features.mjs', env } });
  expect(expected.at(-1)).toBe('request 7');
  expect(lines()).toEqual(expected);
});

test('an error or an exit inside a handshake callback affects only the program', async () => {
  const { lines, states } = await simulate(FOLDER, { box: program('throwing', issue('api')) });
  expect(lines()).toEqual(['in a listener', 'in a tick', 'still works']);
  expect(states.box.exitCode).toBe(3);
});

describe('determinism', () => {
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' });

  test.each([
    ['ECDSA', 'TLSv1.3', undefined],
    ['ECDSA', 'TLSv1.2', undefined],
    ['RSA', 'TLSv1.3', rsa],
  ])('%s with %s repeats through a proxy, packet loss and a crash @slow', async (_, VERSION, key) => {
    const programs = {
      api: program('server', issue('api', { key }), { MUTUAL: '1', SECRETS: '1', VERSION }),
      proxy: { main: 'proxy.mjs' },
      client: program('secrets', issue('alice', { key })),
    };
    const faults = [
      loss({ from: 'client', to: 'proxy', probability: 0.1, at: '0s', for: '4s' }),
      crash({ node: 'api', at: '1s', for: '500ms' }),
    ];
    const run = () => simulate(FOLDER, programs, { faults, duration: '20s' });
    const first = await run();
    const second = await run();
    expect(second.lines()).toEqual(first.lines());
    expect(second.digest).toBe(first.digest);

    const outcomes = new Set(first.lines('client').map((line) => line.split(' ')[0]));
    outcomes.delete('failed');
    expect([...outcomes].sort()).toEqual(['echoed', 'material', 'new', 'resumed', 'session']);
    expect(new Set(first.lines('proxy'))).toEqual(new Set(['names the server: true']));
    const material = (node) => first.lines(node).filter((line) => line.startsWith('material'));
    expect(material('client')).toEqual(expect.arrayContaining(material('api').slice(0, 2)));
    expect(new Set(material('client')).size).toBe(material('client').length);
  });

  test('a record that a proxy has changed is rejected', async () => {
    const { lines } = await simulate(FOLDER, {
      api: program('server', issue('proxy')),
      proxy: { main: 'proxy.mjs', env: { CORRUPT: '1' } },
      client: { main: 'client.mjs', env: { URL: 'https://proxy/' } },
    });
    expect(lines('client')).toEqual([expect.stringMatching(/^ERR_SSL_\w+ (EPROTO|ERR_SSL_\w+)$/)]);
  });
});

describe("the machine's clock", () => {
  test('a certificate becomes valid and expires during a run', async () => {
    const certificate = issue('api', { validFrom: '2030-01-01T00:00:01', validTo: '2030-01-01T00:00:03' });
    const server = { SESSION_TIMEOUT: '1' };
    const { lines } = await request(certificate, { env: { SECONDS: '0 2 2.5 4' } }, { server });
    expect(lines('client')).toEqual([
      'CERT_NOT_YET_VALID CERT_NOT_YET_VALID',
      'new new',
      // Whether fetch resumes a session depends on the version of undici.
      expect.stringMatching(/^(new|resumed) resumed$/),
      'CERT_HAS_EXPIRED CERT_HAS_EXPIRED',
    ]);
  });

  test("a team's certificate that has expired by the start date leads to advice, which works", async () => {
    const { cert, key } = selfSigned();
    const client = { env: { NODE_EXTRA_CA_CERTS: '/ca.pem' }, files: { '/ca.pem': cert } };
    const late = await request({ cert, key }, client);
    expect(late.lines('client')).toEqual([expect.stringContaining('startDate'), 'CERT_HAS_EXPIRED CERT_HAS_EXPIRED']);
    const early = await request({ cert, key }, client, { settings: { startDate: '2000-06-01' } });
    expect(early.lines('client')).toEqual(['new new']);
  });
});

describe("the machine's environment", () => {
  const untrusted = 'UNABLE_TO_VERIFY_LEAF_SIGNATURE UNABLE_TO_VERIFY_LEAF_SIGNATURE';

  test('NODE_EXTRA_CA_CERTS and NODE_TLS_REJECT_UNAUTHORIZED apply to their own machine only', async () => {
    const client = (env, files) => ({ main: 'client.mjs', env, files });
    const { lines } = await simulate(FOLDER, {
      api: program('server', other.issue('api')),
      extra: client({ NODE_EXTRA_CA_CERTS: '/certs/ca.pem' }, { '/certs/ca.pem': other.cert }),
      insecure: client({ NODE_TLS_REJECT_UNAUTHORIZED: '0' }),
      missing: client({ NODE_EXTRA_CA_CERTS: '/certs/ca.pem' }),
      plain: client({ SECONDS: '1' }),
    });
    expect(lines('extra')).toEqual(['new new']);
    expect(lines('insecure').at(-1)).toBe('new new');
    expect(lines('missing')).toEqual([expect.stringContaining('/certs/ca.pem'), untrusted]);
    expect(lines('plain')).toEqual([untrusted]);
  });
});

describe('testAuthority', () => {
  test('issues certificates that OpenSSL accepts for their names and key', () => {
    const { cert, key, ca } = issue(['api', '*.shop.test', '10.0.0.7', 'fd00::1:2', 'spiffe://shop/api']);
    const certificate = new X509Certificate(cert);
    const root = new X509Certificate(ca);
    expect(certificate.checkIssued(root) && certificate.verify(root.publicKey) && root.ca).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(key))).toBe(true);
    expect(certificate.verify(new X509Certificate(other.cert).publicKey)).toBe(false);
    expect(certificate.subjectAltName).toBe(
      'DNS:api, DNS:*.shop.test, IP Address:10.0.0.7, IP Address:FD00:0:0:0:0:0:1:2, URI:spiffe://shop/api',
    );
  });

  test('issues the same certificate in every process and release, because digests depend on it', () => {
    expect(new X509Certificate(issue('api').cert).fingerprint).toBe(
      '33:4E:11:7E:7A:D2:91:9C:C4:15:79:86:BB:00:9D:8B:2F:6B:C3:DB',
    );
  });

  test.each([
    ['issue.names', [[]]],
    ['issue.names', ['bücher']],
    ['issue.options.usage', ['api', { usage: 'email' }]],
    ['issue.options.validFrom', ['api', { validFrom: '2030-02-30' }]],
    ['issue.options.validTo', ['api', { validFrom: '2031-01-01', validTo: '2030-01-01' }]],
    ['issue.options.key', ['api', { key: 'no key' }]],
    ['days', ['api', { days: 3 }]],
  ])('rejects a bad %s', (place, args) => {
    expect(() => issue(...args)).toThrow(ConfigError);
    expect(() => issue(...args)).toThrow(place);
  });
});

test('an error that another call left in OpenSSL does not affect an authority', () => {
  getCipherInfo('aes-128-cbc', { keyLength: 3 });
  const authority = testAuthority('after an error');
  const { key } = authority.issue('api');
  getCipherInfo('aes-128-cbc', { keyLength: 3 });
  expect(authority.issue('web', { key }).key).toBe(key);
});
