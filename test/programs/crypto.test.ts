import * as crypto from 'node:crypto';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/crypto';
const MESSAGE = Buffer.from('two cups of tea');
const bytes = (hex) => Buffer.from(hex, 'hex');
const linesOf = async (main, seed = '1') => (await simulate(FOLDER, { app: { main } }, { seed })).lines('app');

describe('randomised operations', () => {
  let lines;
  const results = (name, from = lines) =>
    from.map((line) => JSON.parse(line)).flatMap(([kind, result]) => (kind === name ? [result] : []));
  beforeAll(async () => {
    lines = await linesOf('operations.cjs');
  }, 60_000);

  test('repeat with the same seed, and differ with another @slow', async () => {
    expect(await linesOf('operations.cjs')).toEqual(lines);
    const other = await linesOf('operations.cjs', '2');
    expect(other).toHaveLength(lines.length);
    expect(other.filter((line) => lines.includes(line))).toEqual([]);
    const [first] = results('values');
    const [second] = results('values', other);
    for (const name of Object.keys(first)) expect(second[name]).not.toEqual(first[name]);
  }, 60_000);

  test('OpenSSL verifies the signatures', () => {
    expect(results('signatures')).toHaveLength(29);
    for (const { key, hash, options, signature } of results('signatures'))
      expect([key, crypto.verify(hash, MESSAGE, { key, ...options }, bytes(signature))]).toEqual([key, true]);
  });

  test('OpenSSL decrypts the ciphertexts', () => {
    const [key] = results('rsa');
    expect(results('ciphertexts')).toHaveLength(4);
    for (const { options, bytes: hex } of results('ciphertexts')) {
      if (options.padding === undefined)
        expect(crypto.privateDecrypt({ key, ...options }, bytes(hex))).toEqual(MESSAGE);
      else {
        // Some versions of Node do not remove PKCS #1 v1.5 padding.
        const block = crypto.privateDecrypt({ key, padding: crypto.constants.RSA_NO_PADDING }, bytes(hex));
        expect([block[0], block[1], block.subarray(block.indexOf(0, 1) + 1)]).toEqual([0, 2, MESSAGE]);
      }
    }
  });

  test('OpenSSL reads the encrypted keys', () => {
    const key = crypto.createPrivateKey(results('rsa')[0]);
    expect(key.asymmetricKeyDetails).toEqual({ modulusLength: 1025, publicExponent: 3n });
    expect(results('exported')).toHaveLength(3);
    for (const { options, bytes: hex } of results('exported')) {
      expect(crypto.createPrivateKey({ key: bytes(hex), ...options }).equals(key)).toBe(true);
      expect(() => crypto.createPrivateKey({ key: bytes(hex), ...options, passphrase: 'wrong' })).toThrow();
    }
  });

  test('both sides of a key agreement get the same secret', () => {
    expect(results('agreements')).toHaveLength(4);
    for (const { secret, privateKey, publicKey } of results('agreements')) {
      const keys = { privateKey: crypto.createPrivateKey(privateKey), publicKey: crypto.createPublicKey(publicKey) };
      expect(crypto.diffieHellman(keys)).toEqual(bytes(secret));
    }
    expect(results('exchanges')).toHaveLength(3);
    for (const [first, second] of results('exchanges')) expect(first).toBe(second);
  });

  test('primes have the requested form', () => {
    const [{ prime, group }] = results('values');
    const p = BigInt(prime);
    expect([p >> 127n, p % 24n, crypto.checkPrimeSync(p), crypto.checkPrimeSync(p / 2n)]).toEqual([
      1n,
      23n,
      true,
      true,
    ]);
    expect(crypto.createDiffieHellman(bytes(group)).verifyError).toBe(0);
  });
});

test('callbacks stay on their machine and keep their async context, as in Node', async () => {
  const lines = await linesOf('callbacks.cjs');
  expect(lines).toHaveLength(15);
  expect(lines).toEqual(await inPlainNode(`${FOLDER}/callbacks.cjs`));
});

test("a program cannot reconfigure the host's OpenSSL", async () => {
  expect(await linesOf('refused.cjs')).toEqual(['ERR_ORRERY_UNSUPPORTED', 'ERR_ORRERY_UNSUPPORTED']);
});

test('an error of OpenSSL does not reach the next run', async () => {
  const first = await linesOf('error-queue.cjs');
  expect(first).toHaveLength(1);
  expect(await linesOf('error-queue.cjs')).toEqual(first);
});
