/** Groups scenarios by topic, for `orrery list`, the HTML index and the scenario reference. */

/** The items that share their first tag. */
export interface Topic<T> {
  /** The capitalised tag. For untagged items it is `Other`, or undefined if no item has a tag. */
  readonly heading: string | undefined;
  readonly items: readonly T[];
}

/** Groups items by their first tag, ignoring case. Topics are in alphabetical order, with untagged items last. */
export function groupByTopic<T>(
  items: readonly T[],
  tagsOf: (item: T) => readonly string[] | undefined,
): readonly Topic<T>[] {
  const topics = new Map<string, { readonly heading: string; readonly items: T[] }>();
  const untagged: T[] = [];
  for (const item of items) {
    const tag = tagsOf(item)?.[0];
    if (tag === undefined) {
      untagged.push(item);
      continue;
    }
    const topic = topics.get(tag.toLowerCase()) ?? { heading: capitalise(tag), items: [] };
    topics.set(tag.toLowerCase(), topic);
    topic.items.push(item);
  }
  const tagged = [...topics].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, topic]) => topic);
  if (untagged.length === 0) return tagged;
  return [...tagged, { heading: tagged.length === 0 ? undefined : 'Other', items: untagged }];
}

/** Capitalises the first word, unless it has capitals of its own, as `gRPC` does. */
const capitalise = (text: string): string => text.replace(/^\p{Ll}(?!\S*\p{Lu})/u, (first) => first.toUpperCase());
