/** Checks the names that options and handles are given. */
import { ConfigError } from '../../../sim/index.ts';

export const isText = (value: unknown): value is string =>
  typeof value === 'string' && value !== '' && !value.includes('\0');
export const isName = (value: unknown): boolean => isText(value) && Buffer.byteLength(value) <= 63;

/** @throws ConfigError for `where` unless a user's database can have this name. */
export function checkDatabase(name: string, where: string): void {
  if (!isName(name) || /^(template[01]|orrery_control)$/.test(name))
    throw new ConfigError(where, name, "a database name of at most 63 bytes that is not reserved, such as 'shop'");
}
