/** Infers the operation name in Elle's histories, which omit it because every operation is a transaction. */

/**
 * Returns the operation's name. If it cannot be determined, returns '' for a completion and undefined for an
 * invocation.
 */
export function operationName(f: unknown, type: unknown, value: unknown): string | undefined {
  if (typeof f === 'string' && f !== '') return f;
  if (f !== undefined && f !== null) return undefined;
  const isKeyed = Array.isArray(value) && value.length === 2 && !Array.isArray(value[0]);
  return isTransaction(isKeyed ? value[1] : value) ? 'txn' : type === 'invoke' ? undefined : '';
}

const isTransaction = (value: unknown): boolean =>
  Array.isArray(value) && value.length > 0 && value.every((micro) => Array.isArray(micro));
