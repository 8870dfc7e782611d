/** The secret keys with which the programs of a run have signed AWS requests. They stand for the keys that IAM knows. */
import type { Settings } from './settings.ts';

/** The machines of a run share their settings. */
const secrets = new WeakMap<Settings, Set<string>>();
const PREFIX = 'AWS4';

/** Signature Version 4 starts with an HMAC whose key is the secret after a fixed prefix. */
export function noteHmacKey(settings: Settings, key: unknown): void {
  const text = ArrayBuffer.isView(key) ? Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString() : key;
  if (typeof text === 'string' && text.startsWith(PREFIX))
    secrets.set(settings, (secrets.get(settings) ?? new Set<string>()).add(text.slice(PREFIX.length)));
}

export const signingSecretsOf = (settings: Settings): Iterable<string> => secrets.get(settings) ?? [];
