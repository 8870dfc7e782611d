/** `orrery list`: lists the scenarios of a project, or the bundled ones, by topic. Words filter the list. */
import { Chalk } from 'chalk';
import { groupByTopic, searchScenarios, searchWords } from '../../reports/base/scenario-search.ts';
import { nearest } from '../../sim/base/nearest.ts';
import { bundledList } from '../load/bundled-list.ts';
import type { Call } from './registry.ts';
import { ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { projectAt } from '../project/project.ts';
import type { ListedScenario } from '../load/scenario-list.ts';

/** Scenarios grouped by file. The scenarios of one file are variants of one design. */
type Listing = readonly (readonly ListedScenario[])[];

interface ListArguments {
  readonly words: readonly string[];
  readonly json: boolean;
  readonly bundled: boolean;
}

export async function listScenarios({ words, json, bundled }: ListArguments, call: Call): Promise<ExitCode> {
  const { terminal } = call;
  const own = bundled ? undefined : await projectScenarios(call);
  const listing = own ?? (await bundledList());
  const query = words.join(' ');
  const matches = new Set(searchScenarios(listing.flat(), query));
  if (json) terminal.out(JSON.stringify({ schemaVersion: 1, scenarios: toJson(listing, matches) }, null, 2));
  else printListing(listing, matches, terminal);
  if (matches.size > 0 || words.length === 0) return ExitCode.asExpected;
  for (const line of noMatchLines(listing.flat(), query, own !== undefined)) terminal.err(line);
  return ExitCode.nothingMatched;
}

const toJson = (listing: Listing, matches: ReadonlySet<ListedScenario>): readonly object[] =>
  listing.flatMap((variants) =>
    variants
      .filter((scenario) => matches.has(scenario))
      .map(({ name, title, question, tags, params, seed }) => ({
        name,
        title: title ?? null,
        question,
        tags,
        seed,
        // The other variants of the design, whether or not they match the search.
        others: variants.flatMap((other) => (other.name === name ? [] : [other.name])),
        params: params.map((param) => ({ name: param.name, kind: param.kind, default: param.default, doc: param.doc })),
      })),
  );

/** Prints the matches under their topics, with a blank line between files. */
function printListing(listing: Listing, matches: ReadonlySet<ListedScenario>, terminal: Terminal): void {
  const { bold, dim } = new Chalk({ level: terminal.colour ? 1 : 0 });
  const linesOf = ({ name, title, question, params, hasMore }: ListedScenario): readonly string[] => [
    title === undefined ? bold(name) : `${bold(name)}  ${title}`,
    `  ${question}`,
    ...params.map((param) => dim(`  --param ${param.name}=${param.shown}  ${param.doc}`)),
    ...(hasMore ? [dim('  --param <component>.<field>=<value>  any field of the design')] : []),
  ];
  const blocks = groupByTopic([...matches], ({ tags }) => tags).flatMap(({ heading, items }) => [
    heading === undefined ? [] : [bold.underline(`# ${heading}`)],
    ...listing.map((variants) => variants.filter((scenario) => items.includes(scenario)).flatMap(linesOf)),
  ]);
  for (const [i, lines] of blocks.filter(({ length }) => length > 0).entries()) {
    if (i > 0) terminal.out('');
    for (const line of lines) terminal.out(line);
  }
}

/** Explains an empty search result, and suggests a corrected or shorter query. */
function noMatchLines(scenarios: readonly ListedScenario[], query: string, isProject: boolean): readonly string[] {
  const count = (text: string): number => searchScenarios(scenarios, text).length;
  const terms = searchWords({ name: query, question: '' });
  const known = [...new Set(scenarios.flatMap(searchWords))];
  const corrected = terms.map((term) => (count(term) > 0 ? term : (nearest(term, known) ?? term))).join(' ');
  const topics = groupByTopic(scenarios, ({ tags }) => tags).flatMap(({ items }) => items[0]?.tags[0] ?? []);
  const counts = terms.map((term) => `"${term}" matches ${count(term)}`).join(', ');
  return [
    `No scenario matches "${query}" in its name, title, tags or question.`,
    count(corrected) > 0 && `Did you mean: orrery list ${corrected}`,
    count(corrected) === 0 && terms.length > 1 && `All words must match, so try fewer: ${counts}.`,
    topics.length > 0 && `Topics: ${topics.join(', ')}.`,
    isProject && 'Add --bundled to search the scenarios that come with Orrery.',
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
