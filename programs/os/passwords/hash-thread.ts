/** The thread that computes password hashes, because the bcrypt of hash-wasm has no synchronous interface. */
import { argon2Sync } from 'node:crypto';
import { argon2d, argon2i, argon2id } from '@noble/hashes/argon2.js';
import { bcrypt } from 'hash-wasm';
import { serveCalls } from '../base/blocking-calls.ts';
import type { Argon2Input, BcryptInput } from './hashing.ts';

const ALGORITHMS = ['argon2d', 'argon2i', 'argon2id'] as const;

function argon2({ type, version, password, salt, secret, data, m, t, p, hashLength }: Argon2Input): Uint8Array {
  // Node lacks the older version.
  if (version !== 0x13) {
    const options = { version, key: secret, personalization: data, m, t, p, dkLen: hashLength };
    return ([argon2d, argon2i, argon2id] as const)[type](password, salt, options);
  }
  const costs = { memory: m, passes: t, parallelism: p };
  const inputs = { message: password, nonce: salt, secret, associatedData: data };
  return new Uint8Array(argon2Sync(ALGORITHMS[type], { ...inputs, ...costs, tagLength: hashLength }));
}

serveCalls(async (input: Argon2Input | BcryptInput) =>
  'costFactor' in input ? bcrypt({ ...input, outputType: 'binary' }) : argon2(input),
);
