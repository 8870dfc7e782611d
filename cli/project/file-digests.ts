/** Identifies the contents of watched files. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';

/** The tolerance for file system timestamps that lag behind the clock, in milliseconds. */
export const SLACK_MS = 20;

/** The placeholder digest of a file that was modified while it was read. */
export const UNSURE = 'unsure';

export function digestOf(file: string): string {
  try {
    return createHash('sha256').update(readFileSync(file)).digest('hex');
  } catch {
    return 'gone';
  }
}

/** Returns the digest that a file had at an earlier instant, or `UNSURE` if it has been modified since. */
export function digestAt(file: string, instant: number): string {
  const digest = digestOf(file);
  const modified = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return modified > instant - SLACK_MS ? UNSURE : digest;
}
