/** The English that the scenario search knows: spellings, inflections and words that say nothing about a topic. */
import { EVERYDAY, RELATED, SYNONYMS } from './search-synonyms.ts';

/** The replacements that turn a word into its stem, in order: spellings, then plurals, then other suffixes. */
const STEM_RULES: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/(?<=..[iy])z(?=[aei])/, 's'],
  [/(?<=...)our/, 'or'],
  [/tre(?=s?$)/, 'ter'],
  [/^grey$/, 'gray'],
  [/dgement/, 'dgment'],
  [/(?<=..)ie[sd]$/, 'y'],
  [/(?<=^id|..[^su])s$/, ''],
  [/(?<=...)(ing|ed)$/, ''],
  [/(?<=....)(er|ion|ment)$/, ''],
  [/(?<=...)e$/, ''],
  [/(?<=..)([glnpt])\1$/, '$1'],
];

/** The words that a query needs no match for, unless it has no others. */
const FILLER_WORDS: readonly string[] = [
  ...'a an the and or of in on to for with by vs versus is are what how why does do about its'.split(' '),
  ...'algorithm algorithms pattern patterns strategy strategies technique techniques problem problems'.split(' '),
  ...'system systems design designs architecture example examples scenario scenarios type types based style like'.split(
    ' ',
  ),
];

/** The words that do not rank the matches of a sentence. They still count in a term, as in `write-through`. */
const COMMON_WORDS: readonly string[] = [
  'i me my we us our you your he she it they them their this that these those there which who when where while',
  'am was were be been being has have had having did done doing can cannot could will would shall should may might must',
  's t don doesn didn isn aren wasn won not no nor never if then than so because but as also too very just only even',
  'at from into onto out up down off over under after before during between through without again already still once',
  'all any each every some both either other another same own more most less many much few such one',
  'get gets got getting make makes making go goes going come comes take takes keep keeps happen happens',
  'everything something anything nothing thing things way ways want need show find explain',
].flatMap((line) => line.split(' '));

/** Everything that the search knows about words. It is JSON data, so that the HTML index can embed it. */
export const VOCABULARY = {
  stemRules: STEM_RULES.map(([{ source }, replacement]) => [source, replacement] as const),
  filler: FILLER_WORDS,
  common: COMMON_WORDS,
  synonyms: SYNONYMS,
  related: RELATED,
  everyday: EVERYDAY,
} as const;

export type Vocabulary = typeof VOCABULARY;
