/** Describes a power loss that tore an unsynced write, or kept only some of them. No node's state shows that. */
import { isObject } from '../../base/objects.ts';

export type WriteFate = 'intact' | 'torn' | 'lost';

const VERBS: Readonly<Record<WriteFate, string>> = { intact: 'kept', torn: 'tore', lost: 'lost' };
const MAX_NAMES = 4;

/** Returns the keys that a record of an async node's storage changes. Any other record has none. */
function keysOf(record: unknown): string[] {
  if (!isObject(record)) return [];
  const { op, key, value } = record as Readonly<Record<string, unknown>>;
  if (op === 'batch' && Array.isArray(value)) return value.flatMap(keysOf);
  return (op === 'put' || op === 'delete') && typeof key === 'string' ? [key] : [];
}

interface NamedWrite {
  readonly file: string;
  readonly value?: unknown;
}

function namesOf({ file, value }: NamedWrite): string[] {
  const keys = keysOf(value);
  return keys.length > 0 ? keys : [file];
}

/** Returns undefined if all writes were kept, or all were lost. */
export function partialCrashText(writes: readonly NamedWrite[], fates: readonly WriteFate[]): string | undefined {
  if (!fates.includes('torn') && new Set(fates).size < 2) return undefined;
  const parts = Object.entries(VERBS).flatMap(([fate, verb]) => {
    const own = writes.filter((_, i) => fates[i] === fate);
    const names = [...new Set(own.flatMap(namesOf))];
    const listed = names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ', …' : '');
    return own.length === 0 ? [] : [`${verb} ${own.length} (${listed})`];
  });
  return `of the unsynced writes, the crash ${parts.join(', ')}`;
}
