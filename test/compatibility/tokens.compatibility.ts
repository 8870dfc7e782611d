import { expect, test } from '@jest/globals';
import * as jose from 'jose';
import { throughCrash } from './through-crash.ts';

const START = Date.UTC(2030, 0, 1) / 1000;

/** Checks the tokens of both incarnations outside the simulation, and returns their algorithms. */
async function algorithmsOf(main) {
  const { before, after } = await throughCrash('tokens', { issuer: { main } }, 'issuer');
  const [first, second] = [before, after].map((lines) => lines('issuer').map((line) => JSON.parse(line)));
  for (const [i, { alg, token, jwe, key: jwk, iat }] of [...first, ...second].entries()) {
    const key = await jose.importJWK(jwk, alg);
    if (jwe !== undefined) expect((await jose.jwtDecrypt(jwe, key)).payload).toEqual({ sub: 'tea' });
    else {
      expect((await jose.jwtVerify(token, key)).payload).toEqual({ iat });
      expect(iat - START).toBe(i < first.length ? 0 : 3);
    }
  }
  expect(second.map(({ alg }) => alg)).toEqual(first.map(({ alg }) => alg));
  expect(second[0].key).not.toEqual(first[0].key);
  return first.map(({ alg }) => alg);
}

test('jose: signs and encrypts tokens with generated EC, RSA and Ed25519 keys', async () => {
  const algorithms = ['ES256', 'RS256', 'PS256', 'EdDSA', 'HS256', 'RSA-OAEP-256', 'ECDH-ES+A256KW'];
  expect(await algorithmsOf('jose.js')).toEqual(algorithms);
}, 60_000);

test('jsonwebtoken: signs ES256, RS256 and PS256 tokens with generated keys', async () => {
  expect(await algorithmsOf('jsonwebtoken.js')).toEqual(['ES256', 'RS256', 'PS256']);
}, 60_000);
