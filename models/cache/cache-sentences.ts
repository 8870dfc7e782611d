/** The sentences that all caches share. */
import { UNKNOWN_VALUE } from '../base/component-request.ts';
import { formatEntry } from '../base/sentences.ts';
import type { KvFound } from '../storage/kv-protocol.ts';

export function lookupSentence(key: string, entry: KvFound | undefined): string {
  if (entry === undefined) return `has no entry for ${key}`;
  if (entry.value === UNKNOWN_VALUE) return `has a hit for ${key}`;
  return `has a hit: ${entry.found ? formatEntry(key, entry.value) : `${key} is cached as missing`}`;
}

export const fillSentence = (key: string, { found, value }: KvFound): string =>
  `caches ${found ? formatEntry(key, value) : `${key} as missing`}`;
