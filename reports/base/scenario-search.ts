/**
 * The scenario search of `orrery list` and the HTML index. The index embeds the source of the class, which therefore
 * must not use any value from outside itself.
 */
import type { Vocabulary } from './search-words.ts';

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

/** A scenario that a query finds. */
export interface Match<T> {
  readonly scenario: T;
  /** The informative words of the query that it lacks. */
  readonly missing: readonly string[];
}

/** A field of a scenario, a term that the field implies, or a query. */
interface Phrase {
  readonly words: readonly string[];
  /** The stems of the words, each between spaces. */
  readonly stems: string;
  /** How much a match in it says about the subject of the scenario. */
  readonly weight: number;
  readonly isImplied?: true;
}

/** A term, and the terms that it implies. The weight of each is the factor by which it counts less. */
interface Implication {
  readonly term: Phrase;
  readonly implied: readonly Phrase[];
}

/** The phrases of a scenario, without and with its explanation. */
interface Entry<T> {
  readonly scenario: T;
  readonly subject: readonly Phrase[];
  readonly whole: readonly Phrase[];
}

type Matcher = (phrase: Phrase) => boolean;

export class ScenarioSearch<T extends Searchable> {
  private readonly vocabulary: Vocabulary;
  private readonly stemRules: readonly (readonly [RegExp, string])[];
  private readonly knownStems = new Map<string, string>();
  /** The implications, by the first stem of their term. */
  private readonly implications = new Map<string, Implication[]>();
  private readonly scenarios: readonly T[];
  private indexed: readonly Entry<T>[] | undefined;

  constructor(scenarios: readonly T[], vocabulary: Vocabulary) {
    this.scenarios = scenarios;
    this.vocabulary = vocabulary;
    this.stemRules = vocabulary.stemRules.map(([pattern, replacement]) => [new RegExp(pattern), replacement]);
    for (const terms of vocabulary.synonyms) for (const term of terms) this.imply(term, terms, 0.8);
    for (const [term, others] of Object.entries(vocabulary.related)) this.imply(term, others, 0.3);
  }

  /** The first query with a word builds the index. */
  private get entries(): readonly Entry<T>[] {
    return (this.indexed ??= this.scenarios.map((scenario) => this.entryOf(scenario)));
  }

  /**
   * Returns the scenarios whose name, title, tags and question have every word of the query, best first. If there are
   * none, it returns the closest ones. Words match regardless of case, spelling and inflection, and through synonyms. A
   * scenario whose name or alias is the query comes first.
   */
  find(query: string): readonly Match<T>[] {
    const named = this.scenarios.filter(({ name, aliases = [] }) => [name, ...aliases].includes(query.trim()));
    const found = this.isEmpty(query) ? this.scenarios : [...new Set([...named, ...this.complete(query)])];
    return found.length > 0 ? found.map((scenario) => ({ scenario, missing: [] })) : this.closest(query);
  }

  /** Returns whether the query has no words, so that it finds everything. */
  isEmpty(query: string): boolean {
    return this.wordsIn(query).length === 0;
  }

  /** Returns the informative words of a query that no scenario has. */
  unknownWords(query: string): readonly string[] {
    return this.informativeWords(query).filter((word) => this.weightsOf(word, query).every((weight) => weight === 0));
  }

  /** Returns a sentence that says how the matches fall short of the query, or undefined if one has all its words. */
  caveat(query: string, matches: readonly Match<T>[]): string | undefined {
    const [best] = matches;
    if (best === undefined || matches.some(({ missing }) => missing.length === 0)) return undefined;
    const quoted = (words: readonly string[]): string => words.map((word) => `"${word}"`).join(', ');
    const unknown = this.unknownWords(query);
    return unknown.length > 0
      ? `No scenario mentions ${quoted(unknown)}. The results match the other words.`
      : `No scenario has all the words. The best result lacks ${quoted(best.missing)}.`;
  }

  /** Returns the distinct words of all names, titles and tags, and of their synonyms. */
  topicWords(): readonly string[] {
    const phrases = this.entries.flatMap(({ scenario }) => this.entryOf({ ...scenario, question: '' }).subject);
    return [...new Set(phrases.flatMap(({ words }) => words))];
  }

  /** Words count more if they are together and in order, and most if a name, title or tag is exactly the query. */
  private complete(query: string): readonly T[] {
    const terms = this.without(this.wordsIn(query), this.vocabulary.filler);
    const queries = [this.phraseOf(query), this.phraseOf(terms.join(' '))];
    const matchers = terms.map((term) => this.matcherOf(term, 'subject'));
    const scoreOf = (phrases: readonly Phrase[]): number => {
      const weightWhere = (matches: (phrase: Phrase, query: Phrase) => boolean): number =>
        this.weightOf(phrases, (phrase) => queries.some((one) => matches(phrase, one)));
      const apart = matchers.reduce((sum, matches) => sum + this.weightOf(phrases, matches), 0) / matchers.length;
      const together = weightWhere((phrase, { stems }) => phrase.stems.includes(stems));
      const alone = weightWhere((phrase, { stems }) => phrase.stems === stems);
      const literal = weightWhere((phrase, { words }) => phrase.words.join(' ') === words.join(' '));
      return apart + 4 * together + alone + 2 * literal;
    };
    return this.entries
      .filter(({ subject }) => matchers.every((matches) => subject.some(matches)))
      .map(({ scenario, whole }) => ({ scenario, score: scoreOf(whole) }))
      .sort((a, b) => b.score - a.score)
      .map(({ scenario }) => scenario);
  }

  /**
   * Ranks by the informative words of the query and by its runs of adjacent words, as BM25 does: a rare term counts more,
   * and its weight in one scenario saturates. A result has at least two of the words, or one of two. Unless it has all,
   * it is among the best ten and has at least half the best score.
   */
  private closest(query: string): readonly Match<T>[] {
    const terms = this.informativeWords(query);
    const byWord = terms.map((term) => this.weightsOf(term, query));
    const byRun = this.runsIn(query).map(({ stems }) =>
      this.entries.map(({ whole }) => this.weightOf(whole, (phrase) => phrase.stems.includes(stems))),
    );
    const wordScores = this.scoresOf(byWord);
    const runScores = this.scoresOf(byRun);
    const ranked = this.entries
      .map(({ scenario }, i) => ({
        scenario,
        missing: terms.filter((_, k) => byWord[k]?.[i] === 0),
        score: (wordScores[i] ?? 0) + (runScores[i] ?? 0) / 2,
      }))
      .filter(({ missing }) => terms.length - missing.length >= Math.min(terms.length / 2, 2))
      .sort((a, b) => b.score - a.score);
    const least = (ranked[0]?.score ?? 0) / 2;
    return ranked
      .filter(({ missing, score }, rank) => missing.length === 0 || (rank < 10 && score >= least))
      .map(({ scenario, missing }) => ({ scenario, missing }));
  }

  /** Returns the score of each scenario, given the weight of each term in each scenario. */
  private scoresOf(byTerm: readonly (readonly number[])[]): readonly number[] {
    const scores = byTerm.map((weights) => {
      const rarity = Math.log(1 + weights.length / (weights.filter((weight) => weight > 0).length + 1));
      return weights.map((weight) => (rarity * weight) / (weight + 1.2));
    });
    return this.entries.map((_, i) => scores.reduce((sum, ofTerm) => sum + (ofTerm[i] ?? 0), 0));
  }

  /**
   * Returns the weight of a word in each scenario. Another everyday word for the same thing counts less, and one word of
   * a longer synonym counts little without the rest: a "lock service" is not about services.
   */
  private weightsOf(word: string, query: string): readonly number[] {
    const stem = this.stemOf(word);
    const others = this.vocabulary.everyday
      .map((words) => words.map((other) => this.stemOf(other)))
      .filter((stems) => stems.includes(stem))
      .flat();
    const matches = this.matcherOf(word, 'whole');
    const hasOther = ({ stems }: Phrase): boolean => others.some((other) => stems.includes(` ${other} `));
    const asked = this.phraseOf(query).stems;
    const isLoose = ({ isImplied, words, stems }: Phrase): boolean =>
      isImplied === true && words.length > 1 && !asked.includes(stems);
    return this.entries.map(({ whole }) =>
      Math.max(
        this.weightOf(whole, (phrase) => !isLoose(phrase) && matches(phrase)),
        this.weightOf(whole, (phrase) => !isLoose(phrase) && hasOther(phrase)) / 2,
        this.weightOf(whole, matches) / 10,
      ),
    );
  }

  /**
   * A term that some scenario has as a word matches only that word, so `SLO` does not find "slow". Any other matches the
   * start of a word. A term that does not start with an ASCII letter or digit matches anywhere in a word, because some
   * languages do not separate words.
   */
  private matcherOf(term: string, field: 'subject' | 'whole'): Matcher {
    if (!/^[a-z0-9]/.test(term)) return ({ words }) => words.some((word) => word.includes(term));
    const { stems } = this.phraseOf(term);
    const hasWord = (phrase: Phrase): boolean => phrase.stems.includes(stems);
    return this.entries.some((entry) => entry[field].some(hasWord))
      ? hasWord
      : ({ words }) => words.some((word) => word.startsWith(term));
  }

  /** The heaviest matching phrase counts in full. The others count a little, so that a subject outranks a mention. */
  private weightOf(phrases: readonly Phrase[], matches: Matcher): number {
    const [best = 0, ...others] = [...new Set(phrases.filter(matches).map(({ weight }) => weight))].sort(
      (a, b) => b - a,
    );
    return best + others.reduce((sum, weight) => sum + weight, 0) / 10;
  }

  private entryOf(scenario: T): Entry<T> {
    const { name, title = '', question, explanation = '', tags = [] } = scenario;
    const subject = [
      this.phraseOf(name, 8),
      this.phraseOf(title, 8),
      // The first tag is a broad topic.
      ...tags.flatMap((tag, i) => this.spellingsOf(tag, i === 0 ? 5 : 6)),
      this.phraseOf(question, 2),
    ].flatMap((phrase) => this.withImplied(phrase));
    return { scenario, subject, whole: [...subject, this.phraseOf(explanation, 1)] };
  }

  private imply(text: string, others: readonly string[], factor: number): void {
    const term = this.phraseOf(text);
    const first = this.stemOf(term.words[0] ?? '');
    const implied = others.flatMap((other) => this.spellingsOf(other, factor));
    this.implications.set(first, [...(this.implications.get(first) ?? []), { term, implied }]);
  }

  private withImplied(phrase: Phrase): readonly Phrase[] {
    const found = phrase.words
      .flatMap((word) => this.implications.get(this.stemOf(word)) ?? [])
      .filter(({ term }) => phrase.stems.includes(term.stems))
      .flatMap(({ implied }) => implied);
    return [
      phrase,
      ...found.map((other) => ({ ...other, weight: other.weight * phrase.weight, isImplied: true as const })),
    ];
  }

  /** Returns a term, and also its form without spaces if it has two words: `pub/sub` and `pubsub`. */
  private spellingsOf(term: string, weight: number): readonly Phrase[] {
    const phrase = this.phraseOf(term, weight);
    return phrase.words.length === 2 ? [phrase, this.phraseOf(phrase.words.join(''), weight)] : [phrase];
  }

  private phraseOf(text: string, weight = 1): Phrase {
    const words = this.wordsIn(text);
    return { words, stems: ` ${words.map((word) => this.stemOf(word)).join(' ')} `, weight };
  }

  /** Returns the runs of two and of three words that have an informative one, such as `out of order`. */
  private runsIn(query: string): readonly Phrase[] {
    const words = this.wordsIn(query);
    const informative = this.informativeWords(query);
    return [2, 3]
      .flatMap((length) => words.slice(length - 1).map((_, i) => words.slice(i, i + length)))
      .filter((run) => run.some((word) => informative.includes(word)))
      .map((run) => this.phraseOf(run.join(' ')));
  }

  private informativeWords(query: string): readonly string[] {
    const { filler, common } = this.vocabulary;
    return [...new Set(this.without(this.without(this.wordsIn(query), filler), common))];
  }

  /** Removes the ignored words, unless there are no others. */
  private without(words: readonly string[], ignored: readonly string[]): readonly string[] {
    const others = words.filter((word) => !ignored.includes(word));
    return others.length > 0 ? others : words;
  }

  /** Returns the lower-case words of a text. Any punctuation separates words, so `rate-limiting` is two. */
  private wordsIn(text: string): readonly string[] {
    return text.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];
  }

  /** Returns the form that a word shares with its other spellings and inflections: `limit` for `limiters`. */
  private stemOf(word: string): string {
    const stem =
      this.knownStems.get(word) ??
      this.stemRules.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), word);
    this.knownStems.set(word, stem);
    return stem;
  }
}
