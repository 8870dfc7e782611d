/**
 * Searches scenarios and groups them by topic, for `orrery list`, the HTML index and the scenario reference. The index
 * repeats the matching rule in its own script (reports/html/suite-script.ts).
 */

/** The searchable text of a scenario. */
export interface Searchable {
  readonly name: string;
  readonly title?: string | undefined;
  readonly question: string;
  /** Search keywords, of which the first is the topic. */
  readonly tags?: readonly string[] | undefined;
}

/** Matches one word. Everything else separates words, so `rate-limiting` is two. */
export const WORD = /[\p{L}\p{M}\p{N}]+/gu;

/** The length up to which a search term may be an acronym, such as SLO or WAL. */
export const ACRONYM_LENGTH = 3;

const wordsIn = (text: string): readonly string[] => text.toLowerCase().match(WORD) ?? [];

/** Returns the distinct lower-case words of a scenario's name, title, question and tags. */
export const searchWords = ({ name, title = '', question, tags = [] }: Searchable): readonly string[] => [
  ...new Set(wordsIn([name, title, question, ...tags].join(' '))),
];

/**
 * Returns the scenarios that match every term of the query, ignoring case. A term matches the start of a word, so
 * `rate limit` finds "rate limiter", and a plural also finds its singular. A short term that occurs as a whole word
 * matches only that word, so `SLO` does not find "slow". A term that does not start with an ASCII letter or digit
 * matches anywhere in a word, because some languages do not separate words.
 */
export function searchScenarios<T extends Searchable>(scenarios: readonly T[], query: string): readonly T[] {
  const texts = scenarios.map((scenario) => ` ${searchWords(scenario).join(' ')} `);
  const patterns = wordsIn(query).map((term) => {
    if (!/^[a-z0-9]/.test(term)) return term;
    if (term.length > ACRONYM_LENGTH) return ` ${term.replace(/s$/, '')}`;
    return texts.some((text) => text.includes(` ${term} `)) ? ` ${term} ` : ` ${term}`;
  });
  return scenarios.filter((_, i) => patterns.every((pattern) => texts[i]?.includes(pattern)));
}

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
