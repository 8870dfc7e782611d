/**
 * Encryption of personal data for crypto-shredding. Each person has a key, and deleting it erases their data without
 * changing the log.
 *
 * The cipher stands in for one such as AES-GCM: the data is unreadable without the key, and a wrong key is detected. It
 * is not secure against attacks. Each event uses its own key stream.
 */
import { KeyedRandom, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { KeyStoreProtocol } from './key-store.ts';
import type { StoredEvent } from './stored-event.ts';

/** The personal data in an event, as stored in the log and as seen by readers. */
export interface Personal {
  readonly person: string;
  readonly sealed: string;
  /** The decrypted data. Absent if the key is not available. */
  readonly value?: unknown;
}

/** A prefix of the plaintext that shows whether the right key was used. */
const MARK = 'own:';
const UNITS = 2 ** 16;

/** Encrypts a JSON value with a person's key. `name` is the id of the event. */
export function seal(value: unknown, key: string, name: string): string {
  const draws = new KeyedRandom(key, name);
  const text = `${MARK}${JSON.stringify(value ?? null)}`;
  let sealed = '';
  for (let i = 0; i < text.length; i++)
    sealed += (text.charCodeAt(i) ^ Math.floor(draws.next() * UNITS)).toString(16).padStart(4, '0');
  return sealed;
}

/** Decrypts the result of `seal`. Returns undefined if the key is wrong. */
export function unseal(sealed: string, key: string, name: string): unknown {
  const draws = new KeyedRandom(key, name);
  let text = '';
  for (let i = 0; i < sealed.length; i += 4)
    text += String.fromCharCode(Number.parseInt(sealed.slice(i, i + 4), 16) ^ Math.floor(draws.next() * UNITS));
  return text.startsWith(MARK) ? (JSON.parse(text.slice(MARK.length)) as unknown) : undefined;
}

/** Returns the events with their personal data decrypted, except for persons who were forgotten. */
export function* decryptEvents(
  events: readonly StoredEvent[],
  keys: NodeRef<KeyStoreProtocol> | undefined,
  timeout: Micros,
  ctx: Pick<Context, 'call'>,
): Flow<readonly StoredEvent[]> {
  const persons = [...new Set(events.flatMap(({ personal }) => personal?.person ?? []))];
  if (keys === undefined || persons.length === 0) return events;
  const answer = yield* ctx.call(keys, 'keys', { persons }, { timeout });
  const known = new Map(persons.map((person, i) => [person, answer.keys[i] ?? null]));
  return events.map((event) => {
    const { id, personal } = event;
    const key = personal === undefined ? null : known.get(personal.person);
    if (personal === undefined || key === undefined || key === null) return event;
    const value = unseal(personal.sealed, key, id);
    return value === undefined ? event : { ...event, personal: { ...personal, value } };
  });
}
