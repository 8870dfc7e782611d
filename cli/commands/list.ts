/** `orrery list`: lists the scenarios of a project, or the bundled topics. Words search the list, best match first. */
import { Chalk, type ChalkInstance } from 'chalk';
import { ScenarioSearch, type Match, type Searchable } from '../../reports/base/scenario-search.ts';
import { groupByTopic } from '../../reports/base/scenario-topics.ts';
import { correctedQuery } from '../../reports/base/search-typos.ts';
import { VOCABULARY } from '../../reports/base/search-words.ts';
import { wrap } from '../../reports/base/wrap.ts';
import { DEFAULT_WIDTH, MIN_TEXT_WIDTH } from '../../reports/summary/widths.ts';
import { bundledList } from '../load/bundled-list.ts';
import { listedClassics } from '../load/classic-designs.ts';
import type { Call } from './registry.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { projectAt } from '../project/project.ts';
import type { ListedScenario } from '../load/scenario-list.ts';

/** Scenarios grouped by file. The scenarios of one file are variants of one design. */
type Listing = readonly (readonly ListedScenario[])[];

type Matches = readonly Match<ListedScenario>[];

interface ListArguments {
  readonly words: readonly string[];
  readonly json: boolean;
  readonly bundled: boolean;
}

/** A search lists this many matches, so that it fits on one screen. */
const MAX_MATCHES = { alone: 20, belowDetails: 5 };

/** The commands that answer a question about any scenario or design. A search for their topics points to them. */
const COMMANDS: readonly Searchable[] = [
  { name: 'estimate', question: 'back-of-the-envelope estimation, QPS, latency numbers, availability nines' },
  { name: 'journey', question: 'scale from zero to millions of users' },
  { name: 'capacity', question: 'capacity search, capacity planning' },
  { name: 'weak-points', question: 'single point of failure scan' },
];

export async function listScenarios({ words, json, bundled }: ListArguments, call: Call): Promise<ExitCode> {
  const { terminal } = call;
  const own = bundled ? undefined : await projectScenarios(call);
  const listing = own ?? [
    ...(await bundledList()),
    ...(words.length === 0 ? [] : listedClassics().map((one) => [one])),
  ];
  const query = words.join(' ');
  const search = new ScenarioSearch(listing.flat(), VOCABULARY);
  const isSearch = !search.isEmpty(query);
  const matches = search.find(query);
  if (json) terminal.out(JSON.stringify({ schemaVersion: 1, scenarios: toJson(listing, matches) }, null, 2));
  else {
    const style = new Chalk({ level: terminal.colour ? 1 : 0 });
    if (search.caveat(query, matches) !== undefined) terminal.err('These are only weak matches.');
    const command = bundled ? 'orrery list --bundled' : 'orrery list';
    const blocks = isSearch
      ? matchBlocks(matches, { command, query }, style, terminal.width)
      : own === undefined && words.length === 0
        ? topicOverview(listing, style, command)
        : byTopic(listing, style);
    for (const [i, lines] of blocks.entries()) for (const line of i > 0 ? ['', ...lines] : lines) terminal.out(line);
  }
  if (!isSearch) return matches.length > 0 || words.length === 0 ? ExitCode.asExpected : ExitCode.nothingMatched;
  for (const command of new ScenarioSearch(COMMANDS, VOCABULARY).find(query))
    if (command.missing.length === 0) terminal.err(`See also: orrery ${command.scenario.name} --help`);
  if (matches.some(({ missing }) => missing.length === 0)) return ExitCode.asExpected;
  for (const line of adviceLines(search, query, matches)) terminal.err(line);
  if (own !== undefined) terminal.err('Add --bundled to search the scenarios that come with Orrery.');
  return matches.length > 0 ? ExitCode.asExpected : ExitCode.nothingMatched;
}

const toJson = (listing: Listing, matches: Matches): readonly object[] =>
  matches.map(({ scenario, missing }) => {
    const { name, title, question, explanation, fixedBy, fixes, tags, params, seed } = scenario;
    const variants = listing.find((file) => file.includes(scenario)) ?? [];
    return {
      name,
      title: title ?? null,
      question,
      explanation: explanation ?? null,
      fixedBy,
      fixes,
      tags,
      seed,
      missingWords: missing,
      // The other variants of the design, whether or not they match the search.
      others: variants.flatMap((other) => (other.name === name ? [] : [other.name])),
      params: params.map((param) => ({ name: param.name, kind: param.kind, default: param.default, doc: param.doc })),
    };
  });

/** Returns the details of an exact name or of the only match, and a line for each other match. A topic is listed in full. */
function matchBlocks(
  matches: Matches,
  { command, query }: Readonly<Record<'command' | 'query', string>>,
  style: ChalkInstance,
  width: number | undefined,
): readonly (readonly string[])[] {
  const all = matches.map(({ scenario }) => scenario);
  const exact = all.find(({ name }) => all.length === 1 || name === query);
  const details = exact === undefined ? [] : [linesOf(exact, style, true, width)];
  const others = all.filter((one) => one !== exact);
  const limit = exact === undefined ? MAX_MATCHES.alone : MAX_MATCHES.belowDetails;
  const shown = others.filter(({ tags }, i) => i < limit || tags[0]?.toLowerCase() === query.toLowerCase());
  if (shown.length === 0) return details;
  const nameWidth = Math.max(...shown.map(({ name }) => name.length));
  const lines = shown.map(({ name, title, question }) => `${style.bold(name.padEnd(nameWidth))}  ${title ?? question}`);
  if (others.length > shown.length) lines.push(`and ${others.length - shown.length} more: add a word, or use --json`);
  return [...details, lines, [style.dim(`For the explanation and parameters: ${command} <name>`)]];
}

function linesOf(
  scenario: ListedScenario,
  { bold, dim }: ChalkInstance,
  isExplained: boolean,
  width: number = DEFAULT_WIDTH,
): readonly string[] {
  const paragraph = (text: string): readonly string[] =>
    wrap(text.trim().replaceAll(/\s+/g, ' '), Math.max(MIN_TEXT_WIDTH, width - 2)).map((line) => `  ${line}`);
  const { name, title, question, explanation, fixedBy, fixes, params, hasMore } = scenario;
  return [
    title === undefined ? bold(name) : `${bold(name)}  ${title}`,
    ...paragraph(question),
    ...(isExplained && explanation !== undefined ? paragraph(explanation) : []),
    isExplained && fixedBy.length > 0 && `  Fixed by: ${fixedBy.join(', ')}`,
    isExplained && fixes.length > 0 && `  Fixes: ${fixes.join(', ')}`,
    ...params.map((param) => dim(`  --param ${param.name}=${param.shown}  ${param.doc}`)),
    hasMore === true && dim('  --param <component>.<field>=<value>  any field of the design'),
  ].filter((line) => line !== false);
}

/** Fits the bundled topics and the commands that show more into 24 lines of 80 columns. */
function topicOverview(
  listing: Listing,
  { bold, dim }: ChalkInstance,
  command: string,
): readonly (readonly string[])[] {
  const topics = groupByTopic(listing.flat(), ({ tags }) => tags);
  const width = Math.max(...topics.map(({ heading = '' }) => heading.length));
  return [
    topics.map(
      ({ heading = '', items }) => `${bold(heading.padEnd(width))} ${String(items.length).padStart(3)} scenarios`,
    ),
    [
      `${command} caching        ${dim('Search for a topic, or for any words')}`,
      `${command} system design  ${dim('List the classic system designs')}`,
      `${command} --json         ${dim('List every scenario')}`,
    ],
  ];
}

/** Returns a block of lines for each topic's heading, and one for each of its files. */
const byTopic = (listing: Listing, style: ChalkInstance): readonly (readonly string[])[] =>
  groupByTopic(listing.flat(), ({ tags }) => tags)
    .flatMap(({ heading, items }) => [
      heading === undefined ? [] : [style.bold.underline(`# ${heading}`)],
      ...listing.map((variants) =>
        variants.filter((one) => items.includes(one)).flatMap((one) => linesOf(one, style, false)),
      ),
    ])
    .filter(({ length }) => length > 0);

/** Explains a result that is empty or lacks some of the words, and suggests a corrected query or the topics. */
function adviceLines(search: ScenarioSearch<ListedScenario>, query: string, matches: Matches): readonly string[] {
  const unknown = search.unknownWords(query);
  const corrected = correctedQuery(query, unknown, search.topicWords());
  const topics = groupByTopic(search.find(''), ({ scenario }) => scenario.tags).flatMap(
    ({ items }) => items[0]?.scenario.tags[0] ?? [],
  );
  const isEmpty = matches.length === 0;
  return [
    search.caveat(query, matches) ??
      `No scenario matches "${query}" in its name, title, tags, question or explanation.`,
    isEmpty && unknown.length > 0 && `Words that match nothing: ${unknown.join(', ')}.`,
    corrected !== undefined && `Did you mean: orrery list ${corrected}`,
    isEmpty && topics.length > 0 && `Topics: ${topics.join(', ')}.`,
  ].filter((line) => line !== false);
}

/** Returns the project's scenarios by file, or undefined if there is no project. */
async function projectScenarios(call: Call): Promise<Listing | undefined> {
  const { configuration, terminal } = call;
  const project = projectAt(process.cwd(), configuration);
  if (project === undefined) return undefined;
  const { loadProject } = await import('../project/load-project.ts');
  const { toListedScenario } = await import('../load/scenario-list.ts');
  const { loaded, failures } = await loadProject(project);
  for (const { message } of failures) terminal.err(`warning: ${message}`);
  const count = `${loaded.length} ${loaded.length === 1 ? 'scenario' : 'scenarios'}`;
  terminal.err(`project ${project.root}: ${count} (--bundled lists those that come with orrery)`);
  return project.files
    .map((file) => loaded.filter((one) => one.file === file).map(({ scenario }) => toListedScenario(scenario)))
    .filter((variants) => variants.length > 0);
}
