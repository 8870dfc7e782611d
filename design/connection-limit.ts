/** The value of a database's `connections`. */
import { count, type Word } from './core/value-types.ts';

/** More connections than any run opens. */
const UNLIMITED = 1_000_000_000;

export const connectionLimit: Word<number> = {
  says: 'an integer of at least 1, or `unlimited`',
  schema: { anyOf: [count.schema, { enum: ['unlimited', 'no limit'] }] },
  read: (given) =>
    typeof given === 'string' && /^\s*(?:unlimited|no[ _-]limit)\s*$/i.test(given) ? UNLIMITED : count.read(given),
};
