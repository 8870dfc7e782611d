/** The building blocks of witnesses. */

/** The two values in YAML, then entries that are merged into the host design. */
export type Witness = readonly [values: string, ...given: string[]];

export type Witnesses = Readonly<Record<string, Witness>>;

export const fault = (what: string, lasts = '400ms') => `faults: [{ ${what}, at: 1200ms, for: ${lasts} }]`;

export const under = (parent: string, given: readonly string[], fields: Witnesses): Witnesses =>
  Object.fromEntries(
    Object.entries(fields).map(([name, [values, ...own]]) => [`${parent}${name}`, [values, ...given, ...own]]),
  );

export const SWITCH = 'no, yes';

export const LONG = 'duration: 6s';

export const CACHED = `users: { calls: api }, api: { type: server, calls: [it, db] }, db: { type: kv store, service time: 30ms }`;
