/** The protocol that every ID generator implements. */
export interface IdProtocol {
  /** Returns a new ID: a decimal number or a UUID. */
  generate(request: Record<string, never>): string;
}

/** The default Unix time at the start of a run, in milliseconds: 28 June 2022, 16:00 UTC. */
export const STARTS_AT = 1_656_432_000_000;

/** Compares decimal IDs of any length numerically. The result is negative if `a` is smaller. */
export function compareIds(a: string, b: string): number {
  if (a.length !== b.length) return a.length - b.length;
  return a < b ? -1 : a > b ? 1 : 0;
}
