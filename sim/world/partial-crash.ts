/** Describes a power loss that tore an unsynced write, or kept only some of them. No node's state shows that. */

export type WriteFate = 'intact' | 'torn' | 'lost';

const VERBS: Readonly<Record<WriteFate, string>> = { intact: 'kept', torn: 'tore', lost: 'lost' };
const MOST_FILES = 4;

/** Returns undefined if all writes were kept, or all were lost. */
export function partialCrashText(
  writes: readonly { readonly file: string }[],
  fates: readonly WriteFate[],
): string | undefined {
  if (!fates.includes('torn') && new Set(fates).size < 2) return undefined;
  const parts = Object.entries(VERBS).flatMap(([fate, verb]) => {
    const own = writes.filter((_, i) => fates[i] === fate);
    const files = [...new Set(own.map(({ file }) => file))];
    const listed = files.slice(0, MOST_FILES).join(', ') + (files.length > MOST_FILES ? ', …' : '');
    return own.length === 0 ? [] : [`${verb} ${own.length} (${listed})`];
  });
  return `of the unsynced writes, the crash ${parts.join(', ')}`;
}
