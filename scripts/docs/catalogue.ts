/** Generates the reference of the bundled scenarios from their registry. */
import { groupByTopic } from '../../reports/base/scenario-topics.ts';
import { allGroups } from '../../cli/load/bundled-scenarios.ts';
import { readParams, type Check, type Scenario } from '../../sim/index.ts';
import { World } from '../../sim/world/world.ts';

type Variants = readonly Scenario[];

const INTRODUCTION = `# Bundled scenarios

Each section is one design problem. Its variants have the same seed and differ in their design. A **broken** variant is
expected to violate the listed checks, and a **correct** variant to pass all of them.

\`\`\`sh
orrery list rate limit                                  # search for a topic; an exact name shows details
orrery run dead-backend                                 # run one scenario
orrery compare dead-backend dead-backend-health-checks  # compare a broken design with its fix
\`\`\`

The source is in \`scenarios/\`, with one file per design problem.`;

const firstOf = (variants: Variants): Scenario => variants[0] as Scenario;
const titleOf = ({ title, name }: Scenario): string => title ?? name;
const escapeCell = (text: string): string => text.replace(/[|*_<]/g, '\\$&');
const anchorOf = (heading: string): string => heading.toLowerCase().replaceAll(' ', '-');

/** Returns the checks of a scenario with its default parameters. The world is built but not run. */
export function checksOf(scenario: Scenario): readonly Check[] {
  const params = readParams(scenario.params);
  const duration = scenario.duration(params);
  const built = scenario.build({ world: new World({ seed: scenario.seed }), params, duration });
  return scenario.checks({ ...(built as object), params, duration });
}

/** Describes the expected outcome. An expectation may name a check by its ID, so the current title is looked up. */
function formatExpectation(scenario: Scenario): string {
  const expected = scenario.expect(readParams(scenario.params));
  if (expected.kind === 'holds') return '**Correct**';
  const checks = checksOf(scenario);
  const titles = expected.checks.map((name) => checks.find((check) => check.id === name)?.name ?? name);
  return `**Broken**: violates ${titles.map((title) => `*${escapeCell(title)}*`).join(' and ')}`;
}

const formatRow = (scenario: Scenario): string =>
  `| ${escapeCell(titleOf(scenario))}<br>\`${scenario.name}\` | ${escapeCell(scenario.question)}<br>${escapeCell(scenario.explanation ?? '')} | ${formatExpectation(scenario)} |`;

function formatProblem(variants: Variants): string {
  const first = firstOf(variants);
  return [
    `### ${titleOf(first)}`,
    '',
    `Tags: ${first.tags?.slice(1).join(', ')}.`,
    '',
    '| Scenario | Question and explanation | Expected outcome |',
    '|---|---|---|',
    ...variants.map(formatRow),
  ].join('\n');
}

/** Returns the generated Markdown pages, by path. */
export function cataloguePages(): Record<string, string> {
  const topics = groupByTopic(allGroups, (variants) => firstOf(variants).tags);
  const contents = topics.map(
    ({ heading = '', items }) => `- [${heading}](#${anchorOf(heading)}) (${items.flat().length} scenarios)`,
  );
  const sections = topics.flatMap(({ heading, items }) => [`## ${heading}`, ...items.map(formatProblem)]);
  return { 'docs/reference/scenarios.md': `${[INTRODUCTION, contents.join('\n'), ...sections].join('\n\n')}\n` };
}
