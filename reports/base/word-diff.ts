/** A word-level diff based on the longest common subsequence. It is intended for texts of a few hundred words. */

export interface WordChange {
  readonly text: string;
  readonly is: 'kept' | 'added' | 'removed';
}

const wordsIn = (text: string): readonly string[] => text.match(/\n *|\s+|[{}[\],]|[^\s{}[\],]+/g) ?? [];

/** Returns the diff. Adjacent words with the same status are merged into one change. */
export function wordChanges(before: string, after: string): readonly WordChange[] {
  const a = wordsIn(before);
  const b = wordsIn(after);
  const common = commonLengths(a, b);
  const changes: { text: string; is: WordChange['is'] }[] = [];
  const note = (text: string, is: WordChange['is']): void => {
    const last = changes.at(-1);
    if (last?.is === is) last.text += text;
    else changes.push({ text, is });
  };
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    const removed = a[i];
    const added = b[j];
    if (removed !== undefined && removed === added) {
      note(removed, 'kept');
      i++;
      j++;
    } else if (
      added !== undefined &&
      (removed === undefined || lengthAt(common, i, j + 1) >= lengthAt(common, i + 1, j))
    ) {
      note(added, 'added');
      j++;
    } else {
      note(removed as string, 'removed');
      i++;
    }
  }
  return changes;
}

const lengthAt = (common: readonly (readonly number[])[], i: number, j: number): number => common[i]?.[j] ?? 0;

/**
 * Returns a table in which `[i][j]` is the length of the longest common subsequence of `a.slice(i)` and `b.slice(j)`.
 */
function commonLengths(a: readonly string[], b: readonly string[]): readonly (readonly number[])[] {
  const common = Array.from({ length: a.length + 1 }, () => new Array<number>(b.length + 1).fill(0));
  for (let i = a.length - 1; i >= 0; i--) {
    const row = common[i] as number[];
    for (let j = b.length - 1; j >= 0; j--) {
      row[j] =
        a[i] === b[j] ? lengthAt(common, i + 1, j + 1) + 1 : Math.max(lengthAt(common, i + 1, j), row[j + 1] ?? 0);
    }
  }
  return common;
}
