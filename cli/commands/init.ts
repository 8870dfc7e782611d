/**
 * `orrery init`: adds a tutorial's files, a starter or settings for a Compose file, and a CI workflow to a new or existing
 * folder. It never overwrites a file.
 */
import { existsSync, lstatSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { ConfigError } from '../../sim/index.ts';
import { composeFileIn } from '../compose/files.ts';
import { composeStarter, type ComposeStarter } from '../project/compose-starter.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { checkWritable, writeAtomically } from '../../harness/host/files.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { askTemplate, templateCommands } from '../project/ask-template.ts';
import { TUTORIALS, tutorialFiles, type File, type Template } from '../project/tutorials.ts';
import {
  designPlan,
  scenarioPlan,
  starterCommands,
  tutorialCommands,
  tutorialPlan,
  type Plan,
  type StarterPlan,
} from '../project/init-plan.ts';
import { STARTER_DESIGN } from '../project/templates/design.ts';
import { starterNode, starterScenario } from '../project/templates/scenario.ts';
import { githubWorkflow, gitlabWorkflow } from '../project/templates/ci-workflows.ts';
import { compilerText, EDITOR, IGNORED, jestConfigText, packageText } from '../project/templates/settings.ts';
import { testText, tutorialTest } from '../project/templates/test.ts';
import type { Terminal } from '../host/terminal.ts';
import type { initOptions } from '../args/init-options.ts';

type InitArguments = Omit<ArgumentsOf<typeof initOptions>, 'from'>;

const wantsCode = ({ typescript, async, test }: InitArguments): boolean => typescript || async || test !== undefined;

/** Asks for the template if the user is at a terminal, and neither a flag nor a Compose file gives the answer. */
export async function askAndInit(given: InitArguments, terminal: Terminal): Promise<ExitCode> {
  if (given.folder === '') throw new ConfigError('folder', given.folder, 'a folder, such as designs');
  checkWritable(given.folder, 'folder');
  const isInteractive =
    process.stdin.isTTY && terminal.live !== undefined && terminal.width !== undefined && !process.env['CI'];
  const isAnswered =
    given.template !== undefined || wantsCode(given) || composeFileIn(resolve(given.folder)) !== undefined;
  const template = isInteractive && !isAnswered ? await askTemplate(process.stdin, process.stderr) : given.template;
  return template === undefined ? initProject(given, terminal) : initTutorial(template, given, terminal);
}

export function initProject(given: InitArguments, terminal: Terminal): ExitCode {
  const { ci, async, test } = given;
  const folder = resolve(given.folder);
  const plan = wantsCode(given) ? scenarioPlan(folder, test, async ? 'async' : 'actor') : designPlan(folder);
  const file = plan.code === undefined ? composeFileIn(folder) : undefined;
  const found = file === undefined ? undefined : composeStarter(file, plan);
  if (typeof found === 'string') terminal.out(`The Compose file cannot run, so this is a design project. ${found}\n`);
  const compose = typeof found === 'string' ? undefined : found;
  const sources = compose === undefined ? starterFiles(plan) : [compose.settings];
  writeFiles([...sources, packageFile(plan), ...projectFiles(plan, ci, compose)], terminal);
  reportWorkflowPlace(plan, ci, terminal);
  const lines = compose?.lines ?? [...nextLines(starterCommands(plan)), '', templateCommands(plan.package.tool.exec)];
  terminal.out(lines.join('\n'));
  return ExitCode.asExpected;
}

function initTutorial(template: Template, given: InitArguments, terminal: Terminal): ExitCode {
  const plan = tutorialPlan(resolve(given.folder), template, given.test);
  const { folder, code } = plan;
  for (const flag of ['typescript', 'async'] as const)
    if (given[flag]) throw new ConfigError(`--${flag}`, true, 'no such flag with --template, which selects the files');
  if (given.test !== undefined && code === undefined)
    throw new ConfigError('--test', given.test, `no value with --template ${template}, which writes no test`);
  const { sources, test } = tutorialFiles(template);
  const existing = sources.map(([name]) => name).filter((name) => isThere(join(folder, name)));
  // A reader who has followed the tutorial by hand has its scenario, or all its files. Otherwise they are another project's.
  const isFollowed = existing.length === sources.length || existing.some((name) => name.includes('.orrery.'));
  if (existing.length > 0 && !isFollowed) {
    const advice = `Give a new folder, as in: orrery init tutorial --template ${template}`;
    throw new Exit(ExitCode.usage, `the tutorial's files would mix with your ${existing.join(', ')}. ${advice}`);
  }
  const files = sources.map(([name, text]): File => [join(folder, name), text]);
  if (code !== undefined && test !== undefined) {
    const isInRoot = dirname(plan.package.file) === folder;
    files.push([join(folder, code.test), tutorialTest(test[1], code.runner, code.jest, isInRoot)]);
  }
  writeFiles([...files, packageFile(plan)], terminal);
  // The Compose project is read from the disk, so it must be written first.
  const found = template === 'compose' ? composeStarter(join(folder, 'compose.yaml'), plan) : undefined;
  if (typeof found === 'string') throw new Exit(ExitCode.usage, `the Compose file cannot run. ${found}`);
  writeFiles([...(found === undefined ? [] : [found.settings]), ...projectFiles(plan, given.ci, found)], terminal);
  reportWorkflowPlace(plan, given.ci, terminal);
  const { failure, page } = TUTORIALS[template];
  const outcome = existing.length === 0 ? [`The orrery command finds ${failure}.`] : [];
  const needs =
    template === 'compose' ? ['It needs PostgreSQL 14 or later, installed but not necessarily running.'] : [];
  const tutorial = `The tutorial explains the failure and its fix: ${shownPage(page, plan)}`;
  terminal.out([...nextLines(tutorialCommands(plan, template)), '', ...outcome, ...needs, tutorial].join('\n'));
  return ExitCode.asExpected;
}

/** Returns the path of a page of the manual: in the project's packages if Orrery is installed there. */
function shownPage(page: string, { package: packaged }: Plan): string {
  const installed = join(dirname(packaged.file), 'node_modules/orrery', page);
  return existsSync(installed) ? relative('.', installed) : inPackage(page);
}

const nextLines = (commands: readonly string[]): readonly string[] => [
  '',
  'Next:',
  ...commands.map((line) => `  ${line}`),
];

function writeFiles(files: readonly File[], terminal: Terminal): void {
  const left = files.filter(([path]) => isThere(path));
  for (const [path, text] of files.filter((file) => !left.includes(file))) {
    writeAtomically(path, text);
    terminal.out(`created  ${relative('.', path)}`);
  }
  for (const [path] of left) terminal.out(`skipped  ${relative('.', path)} (already exists)`);
}

function reportWorkflowPlace({ recipe: { root, place } }: Plan, ci: InitArguments['ci'], terminal: Terminal): void {
  if (ci !== 'none' && root !== place)
    terminal.out(`The CI workflow only runs from the repository root. Move it to ${quoted(relative('.', root))}`);
}

/** A dangling symbolic link also counts as an existing file. */
const isThere = (path: string): boolean => existsSync(path) || lstatSync(path, { throwIfNoEntry: false }) !== undefined;

const packageFile = ({ folder, package: { file, script, dependencies } }: Plan): File => [
  file,
  packageText({ folder, test: script, dependencies }),
];

/** Returns the settings of git, Jest and the editor, and the CI workflow. */
function projectFiles(plan: Plan, ci: InitArguments['ci'], compose?: ComposeStarter): readonly File[] {
  const { folder, code, recipe } = plan;
  const files: File[] = [[join(folder, '.gitignore'), IGNORED]];
  if (code?.jest?.preset !== undefined)
    files.push([join(folder, 'jest.config.json'), jestConfigText(code.jest.preset)]);
  if (compose === undefined) files.push([join(recipe.place, '.vscode/settings.json'), EDITOR]);
  const steps = compose?.steps ?? recipe;
  if (ci === 'github') files.push([join(recipe.place, '.github/workflows/orrery.yml'), githubWorkflow(steps)]);
  if (ci === 'gitlab') files.push([join(recipe.place, '.gitlab-ci.yml'), gitlabWorkflow(steps)]);
  return files;
}

/** Returns the starter design, or the starter scenario with its test and the files that they need. */
function starterFiles({ folder, design, code }: StarterPlan): readonly File[] {
  if (code === undefined) return [[join(folder, design), STARTER_DESIGN]];
  const { typed, runner, test, jest, hasCompiler, starter = 'actor' } = code;
  const nodeFile = starter === 'async' ? design.replace('.orrery.', '.shop.') : undefined;
  const files: File[] = [
    [join(folder, design), starterScenario(typed, nodeFile)],
    [join(folder, test), testText(runner, design, jest, starter)],
  ];
  if (nodeFile !== undefined) files.unshift([join(folder, nodeFile), starterNode(typed)]);
  const settings = join(folder, 'tsconfig.json');
  // One in this folder is listed as skipped. One in a folder above must not be shadowed.
  if (typed && (!hasCompiler || existsSync(settings))) files.push([settings, compilerText(runner)]);
  return files;
}
