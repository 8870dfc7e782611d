/** Newer releases of Node have a mode of jobs for Web Crypto, in which native code creates the `CryptoKey` objects. */
import { sharedModule } from '../realm/turn.ts';
import { arrayBufferOf } from './integers.ts';
import { ENCODING_ARGUMENTS, type KeyHandle } from './native.ts';

/** A job of that mode, expressed as an ordinary job. */
interface WebCall {
  readonly args: readonly unknown[];
  readonly convert: (result: never) => unknown;
}

function cryptoKey(handle: KeyHandle, ...attributes: readonly unknown[]): object {
  const keys = sharedModule('internal/crypto/keys') as { InternalCryptoKey: new (...args: unknown[]) => object };
  return new keys.InternalCryptoKey(handle, ...attributes);
}

export function webCall(name: string, args: readonly unknown[]): WebCall {
  if (name === 'SecretKeyGenJob') return { args, convert: (key: KeyHandle) => cryptoKey(key, ...args.slice(1)) };
  if (!name.endsWith('KeyPairGenJob'))
    return { args, convert: (result: unknown) => (Buffer.isBuffer(result) ? arrayBufferOf(result) : result) };
  const [algorithm, publicUsages, privateUsages, isExtractable] = args.slice(-4);
  // Only that mode takes a name such as `Ed25519` with its capital.
  const parameters = name === 'NamedKeyPairGenJob' ? [String(args[0]).toLowerCase()] : args.slice(0, -4);
  return {
    args: [...parameters, ...Array.from({ length: ENCODING_ARGUMENTS })],
    convert: ([publicKey, privateKey]: [KeyHandle, KeyHandle]) => ({
      publicKey: cryptoKey(publicKey, algorithm, publicUsages, true),
      privateKey: cryptoKey(privateKey, algorithm, privateUsages, isExtractable),
    }),
  };
}

export const operationError = (cause: unknown): Error =>
  new DOMException('The operation failed for an operation-specific reason', { name: 'OperationError', cause } as never);
