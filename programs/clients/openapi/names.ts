/** Compares the names of fields and path segments across naming conventions. */
import { snakeCase } from '../../../sim/base/text.ts';

/** Reduces a name to lower-case letters and digits. */
export const normalise = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]/gu, '');

/** Returns a stem that the singular and the plural share. It need not be a word. */
export const stem = (name: string): string =>
  normalise(name)
    .replace(/people$/, 'person')
    .replace(/children$/, 'child')
    .replace(/(?<=..)[es]{1,5}$/, '')
    .replace(/y$/, 'i');

const ID_SUFFIX = /(^|_)(id|uuid|uid|guid|slug|pk)s?$/;

/** Returns the kind of resource that a name such as `categoryIds` refers to. It is empty for a plain `id`. */
export function referredKind(name: string): string | undefined {
  const words = snakeCase(name);
  return ID_SUFFIX.test(words) ? stem(words.replace(ID_SUFFIX, '')) : undefined;
}

const ACCOUNTS = 'user profile author owner member assignee admin recipient'.split(' ').map(stem);

/** Whether resources of this kind are usually accounts that can log in. */
export const isAccount = (kind: string): boolean => ACCOUNTS.includes(kind);
