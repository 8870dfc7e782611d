/** Turns a backend's messages into those that the client would get from an unmodified server. */
import { errorMessage, fieldsOf, mapRow, type Fields } from '../engine/wire.ts';
import type { Rewritten } from '../sql/rewrite.ts';

/** Removes the traces of the rewritten SQL and of Orrery's functions. `cause` replaces the error of a cancellation. */
export function clientError(one: Buffer, rewritten: Rewritten | undefined, cause: Fields | undefined): Buffer {
  const { W: context, P: position, ...rest } = fieldsOf(one);
  const lines = context?.split('\n').filter((line) => !/orrery_|function "?(pg_sleep|set_config)/.test(line)) ?? [];
  return errorMessage({
    ...rest,
    ...(rest['C'] === '57014' && cause),
    ...(position !== undefined && {
      P: String((rewritten?.positionOf(Number(position) - 1) ?? Number(position) - 1) + 1),
    }),
    ...(lines.length > 0 && { W: lines.join('\n') }),
  });
}

/** Restores the name of the column of `SHOW lock_timeout`. */
export function clientDescription(one: Buffer, rewritten: Rewritten | undefined): Buffer {
  if (rewritten?.changesSettings !== true) return one;
  return Buffer.from(
    one.toString('latin1').replace(/\.(timeout|connections|idle|interval|count)\0/, '_$1\0'),
    'latin1',
  );
}

const CLOCK_CALL = /(?:pg_catalog\.)?\\?"((?:current_|local)time(?:stamp)?|current_date)\\?"(?:\(\)|(?=\(\d))/g;

/** Restores keywords such as CURRENT_TIMESTAMP in the definitions that a query reads from the catalog. */
export function clientRow(one: Buffer, sql: string): Buffer {
  if (!(one.includes('"current_') || one.includes('"localtime')) || !/\bpg_|information_schema/i.test(sql)) return one;
  // A binary array contains the lengths of its elements.
  return mapRow(one, (value) =>
    value.includes('\0') ? value : value.replace(CLOCK_CALL, (_, name: string) => name.toUpperCase()),
  );
}

/** Whether an error comes from a real timer, which only a statement that escaped the rewriting can have started. */
export const isRealTimeout = (one: Buffer): boolean => {
  const { C = '', M = '', R } = fieldsOf(one);
  return R === 'ProcessInterrupts' && /^(57014|55P03|25P0[34]|57P05)$/.test(C) && M.endsWith('timeout');
};
