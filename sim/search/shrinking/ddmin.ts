/**
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", TSE 2002). It finds a
 * subset that still fails and from which no single element can be removed.
 */

/**
 * Returns a minimal failing subset. `fails` must be true for the whole list. Subsets keep the original order. To stop
 * early, let `fails` return false.
 */
export function ddmin<T>(items: readonly T[], fails: (subset: readonly T[]) => boolean): readonly T[] {
  if (items.length === 0 || fails([])) return [];
  let kept = items;
  let parts = 2;
  while (kept.length >= 2) {
    const chunks = split(kept, parts);
    const fewer =
      chunks.find((chunk) => fails(chunk)) ??
      (parts === 2 ? undefined : chunks.map((chunk) => without(kept, chunk)).find((rest) => fails(rest)));
    if (fewer !== undefined) {
      parts = fewer.length <= kept.length / parts + 1 ? 2 : Math.max(2, parts - 1);
      kept = fewer;
    } else if (parts >= kept.length) {
      break;
    } else {
      parts = Math.min(kept.length, parts * 2);
    }
  }
  return kept;
}

/** No part is empty, because there are never more parts than items. */
function split<T>(items: readonly T[], parts: number): readonly T[][] {
  const size = items.length / parts;
  return Array.from({ length: parts }, (_, i) => items.slice(Math.round(i * size), Math.round((i + 1) * size)));
}

const without = <T>(items: readonly T[], chunk: readonly T[]): readonly T[] =>
  items.filter((item) => !chunk.includes(item));
