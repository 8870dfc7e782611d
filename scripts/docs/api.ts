/** Generates the reference pages for faults, checks, models and the other entry points from the doc comments of their exports. */
import { readdirSync } from 'node:fs';
import { apiEntry, functionOf, markdownOf, paragraphs, returnTypeOf, table } from './api-entry.ts';
import { commonNames } from './common-names.ts';
import { exportedNames, findDeclaration, headerOf, sourceFile } from './declarations.ts';
import { optionTypeSections, type ApiPage, type Named as Export } from './option-types.ts';

/** Types are documented through the functions that take them, or as option types. These are among the exports. */
const TYPES = [
  'Actor',
  'AsyncNode',
  'Context',
  'CustomComponentContext',
  'CallOptions',
  'NodeOptions',
  'LinkOptions',
  'DiskOptions',
  'CpuOptions',
  'ClockOptions',
  'SupervisorOptions',
  'NemesisLimits',
  'RunResult',
  'RunView',
  'Verdict',
  'WorldBuilder',
  'MachineOptions',
];

function exportsOf(index: string): Export[] {
  const file = sourceFile(index);
  return exportedNames(file)
    .sort((a, b) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1))
    .flatMap((name): Export[] => {
      const declaration = findDeclaration(file, name);
      if (declaration === undefined) return [];
      const isType = /^TS(Interface|TypeAlias)/.test(declaration.node.type);
      // The replication model has an internal state of the same name.
      const isListed = TYPES.includes(name) || (name === 'ReplicaState' && index.startsWith('sim/'));
      return isType && !isListed ? [] : [[name, declaration]];
    });
}

const returns =
  (pattern: RegExp) =>
  ([, declaration]: Export): boolean => {
    const fn = functionOf(declaration);
    return fn !== undefined && pattern.test(returnTypeOf(declaration.file, fn));
  };

const section = (title: string, list: readonly Export[]): string =>
  list.length === 0 ? '' : paragraphs(`## ${title}`, ...list.map(([name, declaration]) => apiEntry(name, declaration)));

/** Lists the exports that a reader most likely looks for first, and then the others. */
const sections = (title: string, list: readonly Export[], isMain: (one: Export) => boolean): string =>
  list.some(isMain)
    ? paragraphs(
        section(title, list.filter(isMain)),
        section(
          'Other exports',
          list.filter((one) => !isMain(one)),
        ),
      )
    : section('Exports', list);

const introduction = (index: string, subpath: string): string =>
  paragraphs(markdownOf(headerOf(sourceFile(index))), `Import from \`${subpath}\`.`);

function faultsPage(): string {
  const list = exportsOf('sim/faults/index.ts');
  const isFault = returns(/^FaultOf</);
  const faults = list.filter(isFault).map(([name, declaration]) => {
    const kind = /'(.*)'/.exec(returnTypeOf(declaration.file, functionOf(declaration)!))?.[1];
    const entry = apiEntry(
      name,
      declaration,
      (option) => !['at', 'after', 'for', 'until', 'id', 'stays'].includes(option.name),
    );
    return paragraphs(entry, `JSON kind: \`${kind}\`.`);
  });
  return paragraphs(
    '# Faults',
    introduction('sim/faults/index.ts', 'orrery/faults'),
    'Every fault also takes the [common fields](../concepts/faults.md#common-fields) `at` or `after`, `for` or `until`, `id` and `stays`.',
    '## Fault constructors',
    ...faults,
    section(
      'Other exports',
      list.filter((one) => !isFault(one)),
    ),
  );
}

const page = (title: string, index: string, subpath: string, body: string): string =>
  paragraphs(`# ${title}`, introduction(index, subpath), body);

const modelTopics = (): string[] =>
  readdirSync('models', { withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
    .sort();

function modelPages(): Record<string, string> {
  const topics = modelTopics();
  const pages = topics.map((topic) => {
    const index = `models/${topic}/index.ts`;
    const body = sections('Actors', exportsOf(index), returns(/^Actor</));
    return [`docs/reference/models/${topic}.md`, page(`Models: ${topic}`, index, `orrery/models/${topic}`, body)];
  });
  const rows = topics.map((topic) => {
    const [summary = ''] = markdownOf(headerOf(sourceFile(`models/${topic}/index.ts`))).split(
      /(?<=\.)\s+(?=[A-Z`])|\n\n/,
    );
    return [`[${topic}](models/${topic}.md)`, summary];
  });
  const overview = paragraphs(
    '# Models',
    'Each topic has its own import path, such as `orrery/models/raft`, and `orrery/models` exports all of them. [Use the model library](../guides/use-the-model-library.md) shows how to combine them.',
    table(['Topic', 'Contents'], rows),
  );
  return { ...Object.fromEntries(pages), 'docs/reference/models.md': overview };
}

const OTHER_ENTRY_POINTS = [
  ['search', 'Search API', 'sim/search/index.ts'],
  ['experiment', 'Measurement API', 'sim/experiment/index.ts'],
  ['testing', 'Testing API', 'testing/index.ts'],
  ['programs', 'Programs API', 'entries/programs.ts'],
  ['design', 'Design API', 'design/index.ts'],
  ['reports', 'Reports API', 'reports/index.ts'],
] as const;

const CORE_PAGE = 'docs/reference/api/core.md';

export function apiPages(): Record<string, string> {
  const elsewhere = new Set(
    ['faults', 'check', 'search', 'experiment'].flatMap((part) => exportedNames(sourceFile(`sim/${part}/index.ts`))),
  );
  const core = exportsOf('sim/index.ts').filter(([name]) => !elsewhere.has(name));
  const checks = sections('Checks', exportsOf('sim/check/index.ts'), returns(/\bCheck\b/));
  const pages: Record<string, string> = {
    'docs/reference/faults.md': faultsPage(),
    'docs/reference/checks.md': page('Checks', 'sim/check/index.ts', 'orrery/check', checks),
    ...Object.fromEntries(
      OTHER_ENTRY_POINTS.map(([name, title, index]) => [
        `docs/reference/api/${name}.md`,
        page(title, index, `orrery/${name}`, section('Exports', exportsOf(index))),
      ]),
    ),
    ...modelPages(),
  };
  const coreExports = section('Exports', core);
  const opening = commonNames({ ...pages, [CORE_PAGE]: coreExports });
  pages[CORE_PAGE] = page('Core API', 'sim/index.ts', 'orrery', paragraphs(opening, coreExports));
  const apiPage = (name: string, index: string, entries = exportsOf(index)): ApiPage => ({
    path: `docs/reference/${name}.md`,
    index,
    entries,
  });
  const optionTypes = optionTypeSections([
    apiPage('faults', 'sim/faults/index.ts'),
    apiPage('checks', 'sim/check/index.ts'),
    ...modelTopics().map((topic) => apiPage(`models/${topic}`, `models/${topic}/index.ts`)),
    ...OTHER_ENTRY_POINTS.map(([name, , index]) => apiPage(`api/${name}`, index)),
    apiPage('api/core', 'sim/index.ts', core),
  ]);
  for (const [path, text] of optionTypes) pages[path] = paragraphs(pages[path]!, text);
  return pages;
}
