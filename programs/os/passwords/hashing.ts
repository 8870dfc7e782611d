/** Computes password hashes, and generates salts with which the runs of a search can share them. */
import { createHash } from 'node:crypto';
import { blockingCalls } from '../../../sim/async/blocking-calls.ts';
import { asSimulator } from '../base/as-host.ts';
import { derivedKey } from './derived-keys.ts';
import type { MachineServices } from '../base/machine-services.ts';

export interface BcryptInput {
  readonly password: Uint8Array;
  readonly salt: Uint8Array;
  readonly costFactor: number;
}

export interface Argon2Input {
  /** Argon2d, Argon2i or Argon2id. */
  readonly type: 0 | 1 | 2;
  readonly version: number;
  readonly password: Uint8Array;
  readonly salt: Uint8Array;
  readonly secret: Uint8Array;
  readonly data: Uint8Array;
  readonly m: number;
  readonly t: number;
  readonly p: number;
  readonly hashLength: number;
}

const compute = blockingCalls<BcryptInput | Argon2Input>(
  'programs/os/passwords/hash-thread',
  'Password hashing',
  Error,
);

export const passwordHash = (input: BcryptInput | Argon2Input): Buffer =>
  Buffer.from(derivedKey(Object.entries(input).flat(), () => asSimulator(() => compute(input)) as Uint8Array).buffer);

/** The lowest costs that all versions of the packages accept. */
export const LOW_COST = { bcrypt: 4, memory: 2_048, time: 2 } as const;
/** An input of this many bytes is a token or another hash, which differs in every run. */
export const TOKEN_BYTES = 32;
/** The number of a machine's salts with which a password keeps the requested cost. */
const FULL_COST_SALTS = 4;
/** A generated salt starts with these bytes. The next one is 1 if the salt asks for the lowest cost. */
export const SALT_MARK: readonly number[] = [0x9e, 0x37, 0x79, 0xb9];

/**
 * Whether the new hash of `size` bytes gets the lowest cost. A run needs dozens of hashes, too varied for a cache. A hash
 * states its cost, so every implementation can verify it. The answer is in the salt, because programs store and reuse it.
 */
export const getsLowCost = (size: number, salt: ArrayLike<number>): boolean =>
  SALT_MARK.every((byte, i) => salt[i] === byte) && (size >= TOKEN_BYTES || salt[SALT_MARK.length] === 1);

const saltsByRun = new WeakMap<object, Map<string, number>>();

/** No salt repeats within a run, even after a crash, but a machine gets the same sequence with every seed. */
export function nextSalt({ machine: { run, name } }: { readonly machine: MachineServices }, length = 16): Buffer {
  const counts = saltsByRun.get(run) ?? new Map<string, number>();
  const count = counts.get(name) ?? 0;
  saltsByRun.set(run, counts.set(name, count + 1));
  const salt = createHash('shake256', { outputLength: length }).update(`salt ${count} of ${name}`).digest();
  // A short salt has no bytes to spare.
  if (length >= 16) salt.set([...SALT_MARK, Number(count >= FULL_COST_SALTS)]);
  return salt;
}
