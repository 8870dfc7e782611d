/** The checks that a YAML design can list under `promises`, and the scopes that each can name. */
import { field, type Field, type Fields } from './field.ts';
import { objective, oneOf, soon, type Word } from './value-types.ts';

/** The value of a check that names client groups or components: a target for each name. */
export interface ScopedTargets<T = unknown> {
  readonly scopes: Readonly<Record<string, T>>;
}

export const isScoped = (value: unknown): value is ScopedTargets =>
  typeof value === 'object' && value !== null && 'scopes' in value;

/** Accepts `<target>`, `<target> for <name> and <name>`, or a map from names to targets. */
function scoped<T>(target: Word<T>): Word<T | ScopedTargets<T>> {
  const readAll = (entries: readonly (readonly [string, unknown])[]): ScopedTargets<T> | undefined => {
    const read = entries.map(([name, given]) => [name.trim(), target.read(given)] as const);
    const isValid = read.length > 0 && read.every(([name, value]) => name !== '' && value !== undefined);
    return isValid ? { scopes: Object.fromEntries(read) as Record<string, T> } : undefined;
  };
  return {
    says: `${target.says}, optionally followed by \`for <name>\``,
    schema: {
      anyOf: [
        target.schema,
        { type: 'string', pattern: String.raw`\s(?:for|in)\s+\S` },
        { type: 'object', additionalProperties: target.schema, minProperties: 1 },
      ],
    },
    read(given) {
      if (typeof given === 'object' && given !== null)
        return Array.isArray(given) ? undefined : readAll(Object.entries(given));
      const split = typeof given === 'string' ? /\s(?:for|in)\s/i.exec(given) : null;
      if (split === null) return target.read(given);
      const [text, names] = [split.input.slice(0, split.index), split.input.slice(split.index + split[0].length)];
      return readAll(names.split(/,|\sand\s/).map((name) => [name, text]));
    },
  };
}

const check = <T>(target: Word<T>, doc: string): Field => field(scoped(target), doc);

export const PROMISES: Fields = {
  latency: check(objective, 'the share of user requests that succeed within this time, for each client group'),
  recovery: check(soon, 'goodput is back at 90% of its baseline this soon after the last fault, for each client group'),
  'queue delay': check(objective, 'the share of messages that a worker receives within this time, for each queue'),
  writes: check(oneOf('never lost'), 'each store keeps the writes that it has acknowledged'),
  reads: check(oneOf('never stale'), 'a read returns the last acknowledged write (linearizability), for each store'),
  messages: check(oneOf('never lost'), 'each acknowledged message is processed, dead-lettered or still pending'),
  payments: check(oneOf('charged once'), 'each successful order is charged exactly once'),
  effects: check(
    oneOf('once each'),
    'each successful request takes effect exactly once at endpoints, couriers, processors and workers with an inbox',
  ),
  windows: check(oneOf('each event once'), 'each event is counted exactly once in the results of its windows'),
  pages: check(oneOf('each row once'), 'a listing returns each row exactly once that existed while it was read'),
  locks: check(oneOf('one holder at a time'), 'no lock holder writes after a later holder has written'),
};

/** The component types that each check is about. */
export const CHECKED_TYPES: Readonly<Record<string, readonly string[]>> = {
  latency: ['clients'],
  recovery: ['clients'],
  'queue delay': ['queue'],
  writes: ['store', 'database'],
  reads: ['store', 'database', 'projection', 'event store', 'outbox service'],
  messages: ['queue'],
  payments: ['payments'],
  effects: ['endpoint', 'courier', 'workers with an inbox', 'processor'],
  windows: ['windows'],
  pages: ['page reader'],
  locks: ['store'],
};

/** The other component types that each check can name as its scope. */
export const SCOPE_TYPES: Readonly<Record<string, readonly string[]>> = {
  latency: ['workers', 'workers with an inbox', 'page reader'],
  recovery: ['workers', 'workers with an inbox'],
  writes: ['clients'],
  reads: ['clients'],
  messages: ['clients'],
  payments: ['clients'],
  effects: ['clients'],
};

/** Returns the type of a component as the two tables above name it. */
export const checkedTypeOf = ({
  is,
  values,
}: {
  readonly is: string;
  readonly values: Readonly<Record<string, unknown>>;
}): string => (is === 'workers' && values['inbox'] !== undefined ? 'workers with an inbox' : is);
