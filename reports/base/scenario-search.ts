/**
 * Searches scenarios and groups them by topic, for `orrery list`, the HTML index and the scenario reference. The index
 * repeats the matching rule in its own script (reports/html/suite-script.ts).
 */
import { groupBy, valueAt } from '../../sim/base/collections.ts';
import { RELATED, SYNONYMS } from './search-synonyms.ts';
import { FILLER_WORDS, stemOf, wordsIn } from './search-words.ts';

/** The searchable text of a scenario. */
export interface Searchable {
  readonly name: string;
  /** The old names of the scenario. Only a query that is exactly such a name finds it. */
  readonly aliases?: readonly string[] | undefined;
  readonly title?: string | undefined;
  readonly question: string;
  readonly explanation?: string | undefined;
  /** Search keywords, of which the first is the topic. */
  readonly tags?: readonly string[] | undefined;
}

/** How much a match in each field says about the subject of a scenario. */
const WEIGHTS = { name: 8, title: 8, tag: 6, topic: 5, question: 2, explanation: 1 } as const;
/** The factors by which a match through another term counts less than a direct one. */
const BY_SYNONYM = 0.8;
const BY_RELATED = 0.3;

/** A field of a scenario, or a term that the field implies. */
interface Phrase {
  readonly words: readonly string[];
  /** The stems of the words, each between spaces. */
  readonly stems: string;
  readonly weight: number;
}

const knownStems = new Map<string, string>();

function phraseOf(text: string, weight: number): Phrase {
  const words = wordsIn(text);
  return { words, stems: ` ${words.map((word) => valueAt(knownStems, word, () => stemOf(word))).join(' ')} `, weight };
}

/** Returns a term, and also its form without spaces if it has two words: `pub/sub` and `pubsub`. */
function spellingsOf(term: string, weight: number): readonly Phrase[] {
  const phrase = phraseOf(term, weight);
  return phrase.words.length === 2 ? [phrase, phraseOf(phrase.words.join(''), weight)] : [phrase];
}

/** A term, and the terms that it implies. The weight of each is its factor. */
interface Implication {
  readonly term: Phrase;
  readonly implied: readonly Phrase[];
}

const implication = (term: string, others: readonly string[], factor: number): Implication => ({
  term: phraseOf(term, 1),
  implied: others.flatMap((other) => spellingsOf(other, factor)),
});

const stemsIn = ({ stems }: Phrase): readonly string[] => stems.trim().split(' ');

/** The implications, by the first stem of their term. */
let implications: ReadonlyMap<string | undefined, readonly Implication[]> | undefined;

function withImplied(phrase: Phrase): readonly Phrase[] {
  const known = (implications ??= groupBy(
    [
      ...SYNONYMS.flatMap((terms) => terms.map((term) => implication(term, terms, BY_SYNONYM))),
      ...Object.entries(RELATED).map(([term, others]) => implication(term, others, BY_RELATED)),
    ],
    ({ term }) => stemsIn(term)[0],
  ));
  const found = stemsIn(phrase)
    .flatMap((stem) => known.get(stem) ?? [])
    .filter(({ term }) => phrase.stems.includes(term.stems))
    .flatMap(({ implied }) => implied);
  return [phrase, ...found.map((other) => ({ ...other, weight: other.weight * phrase.weight }))];
}

/** Returns the phrases that say what a scenario is about. */
const subjectOf = ({ name, title = '', question, tags = [] }: Searchable): readonly Phrase[] =>
  [
    phraseOf(name, WEIGHTS.name),
    phraseOf(title, WEIGHTS.title),
    ...tags.flatMap((tag, i) => spellingsOf(tag, i === 0 ? WEIGHTS.topic : WEIGHTS.tag)),
    phraseOf(question, WEIGHTS.question),
  ].flatMap(withImplied);

const explanationOf = ({ explanation = '' }: Searchable): Phrase => phraseOf(explanation, WEIGHTS.explanation);

/** The phrases of a scenario, without and with its explanation. */
interface Index {
  readonly subject: readonly Phrase[];
  readonly whole: readonly Phrase[];
}

const indexes = new WeakMap<Searchable, Index>();

function indexOf(scenario: Searchable): Index {
  const known = indexes.get(scenario);
  if (known !== undefined) return known;
  const subject = subjectOf(scenario);
  const index = { subject, whole: [...subject, explanationOf(scenario)] };
  indexes.set(scenario, index);
  return index;
}

const distinctWords = (phrases: readonly Phrase[]): readonly string[] => [
  ...new Set(phrases.flatMap(({ words }) => words)),
];

/** Returns the distinct lower-case words that find a scenario: those of its subject, and those of its explanation. */
export const searchWords = (
  scenario: Searchable,
): readonly [subject: readonly string[], explanation: readonly string[]] => [
  distinctWords(subjectOf(scenario)),
  distinctWords([explanationOf(scenario)]),
];

/** Returns the words of a query that must match. */
export function termsOf(query: string): readonly string[] {
  const words = wordsIn(query);
  const terms = words.filter((word) => !FILLER_WORDS.includes(word));
  return terms.length > 0 ? terms : words;
}

type Matcher = (phrase: Phrase) => boolean;

/**
 * A term that some scenario has as a word matches only that word, so `SLO` does not find "slow". Any other matches the
 * start of a word. A term that does not start with an ASCII letter or digit matches anywhere in a word, because some
 * languages do not separate words.
 */
function matcherOf(term: string, all: readonly (readonly Phrase[])[]): Matcher {
  if (!/^[a-z0-9]/.test(term)) return ({ words }) => words.some((word) => word.includes(term));
  const stem = ` ${stemOf(term)} `;
  const hasWord = (phrase: Phrase): boolean => phrase.stems.includes(stem);
  return all.some((phrases) => phrases.some(hasWord))
    ? hasWord
    : ({ words }) => words.some((word) => word.startsWith(term));
}

/** The heaviest phrase counts in full. The others count a little, so that a subject outranks a mention. */
function weightOf(phrases: readonly Phrase[]): number {
  const [best = 0, ...others] = [...new Set(phrases.map(({ weight }) => weight))].sort((a, b) => b - a);
  return best + others.reduce((sum, weight) => sum + weight, 0) / 10;
}

/** Terms count more if they are together and in order, and most if a name, title or tag is exactly the query. */
function scoreOf(phrases: readonly Phrase[], matchers: readonly Matcher[], queries: readonly Phrase[]): number {
  const weightWhere = (matches: (phrase: Phrase, query: Phrase) => boolean): number =>
    weightOf(phrases.filter((phrase) => queries.some((query) => matches(phrase, query))));
  const apart = matchers.reduce((sum, matches) => sum + weightOf(phrases.filter(matches)), 0) / matchers.length;
  const together = weightWhere((phrase, query) => phrase.stems.includes(query.stems));
  const alone = weightWhere((phrase, query) => phrase.stems === query.stems);
  const literal = weightWhere((phrase, query) => phrase.words.join(' ') === query.words.join(' '));
  return apart + 4 * together + alone + 2 * literal;
}

/**
 * Returns the scenarios that match every term of the query, best first. Terms match regardless of case, spelling and
 * inflection, and through synonyms. An explanation is enough for a match only if no subject is. A scenario whose name
 * or alias is the query comes first.
 */
export function searchScenarios<T extends Searchable>(scenarios: readonly T[], query: string): readonly T[] {
  const terms = termsOf(query);
  if (terms.length === 0) return scenarios;
  const queries = [phraseOf(query, 1), phraseOf(terms.join(' '), 1)];
  const indexed = scenarios.map((scenario) => ({ scenario, ...indexOf(scenario) }));
  const matchesIn = (field: keyof Index): readonly T[] => {
    const all = indexed.map((one) => one[field]);
    const matchers = terms.map((term) => matcherOf(term, all));
    return indexed
      .filter((one) => matchers.every((matches) => one[field].some(matches)))
      .map(({ scenario, whole }) => ({ scenario, score: scoreOf(whole, matchers, queries) }))
      .sort((a, b) => b.score - a.score)
      .map(({ scenario }) => scenario);
  };
  const named = scenarios.filter(({ name, aliases = [] }) => [name, ...aliases].includes(query.trim()));
  const found = [...new Set([...named, ...matchesIn('subject')])];
  return found.length > 0 ? found : matchesIn('whole');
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
