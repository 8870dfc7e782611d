/**
 * Decides which files `orrery init` writes and which commands it suggests, based on the folder's package, test runner,
 * package manager and repository.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { quoted } from '../../sim/base/shell-quote.ts';
import { readJson } from '../../harness/host/files.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { findUp } from '../../harness/host/find-up.ts';
import { nearestWith, toolOf, type Tool } from '../host/install-commands.ts';
import { jestSetup } from './jest-setup.ts';
import type { JestSetup, Runner, Starter } from './templates/test.ts';
import { POLLS_PACKAGES, TUTORIALS, tutorialFiles, type Template } from './tutorials.ts';
import { isInside, withSlashes } from '../../programs/os/base/host-paths.ts';

export interface Plan {
  readonly folder: string;
  /** The test of a scenario in code. A YAML design has none. */
  readonly code?: CodePlan;
  readonly package: PackagePlan;
  readonly recipe: WorkflowPlan;
}

export interface StarterPlan extends Plan {
  /** The file name of the YAML design or the scenario. */
  readonly design: string;
}

interface CodePlan {
  readonly runner: Runner;
  /** Whether to write TypeScript, which requires a runner that can read it. */
  readonly typed: boolean;
  /** The file name of the test. */
  readonly test: string;
  readonly jest: JestSetup | undefined;
  /** Whether a `tsconfig.json` already applies to the folder. */
  readonly hasCompiler: boolean;
  /** Absent for the test of a tutorial. */
  readonly starter?: Starter;
}

interface PackagePlan {
  /** The absolute path of package.json. */
  readonly file: string;
  readonly isNew: boolean;
  /** The `test` script, for a package that has none. */
  readonly script: string;
  readonly dependencies: Readonly<Record<string, string>>;
  /** The packages that still have to be installed, as npm specifiers. */
  readonly missing: readonly string[];
  /** The same for packages that are no development dependencies. */
  readonly missingAtRuntime: readonly string[];
  /** Whether the package has no working `test` script. */
  readonly wantsScript: boolean;
  /** Whether the files need `"type": "module"`, which the package lacks. */
  readonly wantsModule: boolean;
  readonly tool: Tool;
}

interface WorkflowPlan {
  /** The folder in which the CI system looks for the workflow. */
  readonly root: string;
  /** The folder in which the workflow is written. Nothing is written outside the current folder and the named one. */
  readonly place: string;
  /** The design's folder, relative to the root. */
  readonly folder: string;
  readonly commands: readonly string[];
}

interface PackageJson {
  readonly type?: string;
  readonly jest?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const packageAt = (folder: string): PackageJson =>
  (readJson(join(folder, 'package.json'), 'package.json') ?? {}) as PackageJson;

const dependenciesOf = ({ dependencies, devDependencies }: PackageJson): Readonly<Record<string, string>> => ({
  ...dependencies,
  ...devDependencies,
});

/** Returns the plan for a YAML design. */
export function designPlan(folder: string): StarterPlan {
  const plan = { folder, design: 'first-design.orrery.yaml', package: packagePlan(folder) };
  return { ...plan, recipe: workflowFor(plan) };
}

/** Returns the plan for a scenario in code, with a test for the given runner or else the project's. */
export function scenarioPlan(folder: string, asked?: Runner, starter: Starter = 'actor'): StarterPlan {
  const { isModule, ...setup } = testSetup(folder, asked);
  const [design, test] = namesFor('first-design', setup.runner, setup.typed, isModule);
  const code = { ...setup, test, starter };
  const plan = { folder, design, code, package: packagePlan(folder, code) };
  return { ...plan, recipe: workflowFor(plan) };
}

/** Returns the plan for the files of a tutorial. */
export function tutorialPlan(folder: string, template: Template, asked?: Runner): Plan {
  const [name] = tutorialFiles(template).test ?? [];
  const code = name === undefined ? undefined : tutorialCode(folder, name, asked);
  const packaged = template === 'compose' ? pollsPackage(folder) : packagePlan(folder, code);
  const plan = { folder, ...(code && { code }), package: packaged };
  return { ...plan, recipe: workflowFor(plan) };
}

/** The search loads the tutorial's TypeScript, so the test for `node --test` is JavaScript in every version of Node. */
function tutorialCode(folder: string, nodeTest: string, asked?: Runner): CodePlan {
  const { isModule, ...setup } = testSetup(folder, asked);
  if (setup.runner === 'node') return { ...setup, typed: false, test: nodeTest };
  const [, test] = namesFor(nodeTest.replace(/\..*/, ''), setup.runner, setup.typed, isModule);
  return { ...setup, test };
}

/** The Compose tutorial's API is a package of its own, so a package above its folder stays unchanged. */
function pollsPackage(folder: string): PackagePlan {
  const isNew = !existsSync(join(folder, 'package.json'));
  const plan = packagePlan(folder, undefined, isNew ? null : folder);
  const known = isNew ? { type: 'module' } : packageAt(folder);
  const missing = POLLS_PACKAGES.filter((name) => !Object.hasOwn(dependenciesOf(known), name));
  return { ...plan, missingAtRuntime: missing, wantsModule: known.type !== 'module' };
}

function testSetup(folder: string, asked?: Runner): Omit<CodePlan, 'test'> & { readonly isModule: boolean } {
  const home = nearestWith(folder, 'package.json');
  const known: PackageJson = home === undefined ? { type: 'module' } : packageAt(home);
  const packages = Object.keys(dependenciesOf(known));
  const runner = asked ?? (['vitest', 'jest'] as const).find((name) => packages.includes(name)) ?? 'node';
  const hasCompiler = nearestWith(folder, 'tsconfig.json') !== undefined;
  const folders = [folder, home ?? folder];
  const jest = runner === 'jest' ? jestSetup({ folders, settings: known.jest, packages, hasCompiler }) : undefined;
  const typed = jest?.typed ?? true;
  return { runner, typed, jest, hasCompiler, isModule: known.type === 'module' };
}

/** `home` is the folder of the package to use, or null for a new one. */
function packagePlan(folder: string, code?: CodePlan, home = nearestWith(folder, 'package.json') ?? null): PackagePlan {
  const isNew = home === null;
  const wanted = {
    // A new package.json already lists orrery.
    ...(isNew ? {} : { orrery: originFor(folder) }),
    ...(code === undefined ? {} : testDependencies(code)),
  };
  return {
    file: join(home ?? folder, 'package.json'),
    isNew,
    script: code === undefined ? 'orrery run' : SCRIPTS[code.runner],
    dependencies: isNew ? { orrery: originFor(folder) } : {},
    missing: Object.entries(wanted).flatMap(([name, specifier]) => (isInstalled(folder, name) ? [] : specifier)),
    wantsScript:
      code !== undefined && home === folder && /^$|no test specified/.test(packageAt(home).scripts?.['test'] ?? ''),
    missingAtRuntime: [],
    wantsModule: false,
    tool: toolOf(folder),
  };
}

/** Yarn Plug'n'Play has no node_modules, and provides exactly the packages that package.json lists. */
function isInstalled(folder: string, name: string): boolean {
  if (findUp(folder, ['.pnp.cjs']) === undefined) return findUp(folder, [join('node_modules', name)]) !== undefined;
  const home = nearestWith(folder, 'package.json');
  return home !== undefined && Object.hasOwn(dependenciesOf(packageAt(home)), name);
}

const SCRIPTS: Readonly<Record<Runner, string>> = { node: 'node --test', vitest: 'vitest run', jest: 'jest' };

/** Returns the file names of the design and the test, with extensions that select the right module format. */
function namesFor(
  stem: string,
  runner: Runner,
  typed: boolean,
  isModule: boolean,
): readonly [design: string, test: string] {
  const language = typed ? 'ts' : 'js';
  const extension = isModule || (typed && runner !== 'node') ? language : `m${language}`;
  const ofTest = runner !== 'jest' || typed ? extension : isModule ? 'cjs' : 'js';
  return [`${stem}.orrery.${extension}`, `${stem}.test.${ofTest}`];
}

/** fast-check 5 is only an ES module, which Jest loads only under our preset. */
const fastCheckFor = (jest: CodePlan['jest']): string =>
  jest === undefined || jest.preset ? 'fast-check@5' : 'fast-check@4';

/** Returns the npm specifiers of the packages that the test needs, by package name. */
const testDependencies = ({ starter, runner, typed, jest }: CodePlan): Readonly<Record<string, string>> => ({
  ...(starter !== 'actor' || jest?.typed === false ? {} : { 'fast-check': fastCheckFor(jest) }),
  ...(runner === 'node' ? {} : { [runner]: runner }),
  ...(jest?.typed === true && !jest.hasGlobals ? { '@jest/globals': '@jest/globals' } : {}),
  ...(runner === 'node' && typed ? { '@types/node': '@types/node' } : {}),
});

/** Returns the specifier that this package was installed from, adjusted for a package.json in `folder`. */
function originFor(folder: string): string {
  const here = resolve(inPackage('.'));
  for (let at = dirname(here); at !== dirname(at); at = dirname(at)) {
    const origin = existsSync(join(at, 'package.json')) ? dependenciesOf(packageAt(at))['orrery'] : undefined;
    if (origin === undefined) continue;
    if (!origin.startsWith('file:')) return origin;
    return `file:${withSlashes(relative(folder, resolve(at, origin.slice('file:'.length))))}`;
  }
  return `file:${withSlashes(relative(folder, here))}`;
}

function workflowFor({ folder, code, package: packaged }: Omit<Plan, 'recipe'>): WorkflowPlan {
  const { clean, exec } = packaged.tool;
  const root = findUp(folder, ['.git']) ?? dirname(packaged.file);
  const isNear = root === folder || isInside(root, '.');
  return {
    root,
    place: isNear ? root : folder,
    folder: withSlashes(relative(root, folder)),
    commands: [
      ...clean,
      `${exec} orrery run --strict --reporter list --reporter html`,
      ...(code === undefined ? [] : [testCommand(code, packaged)]),
    ],
  };
}

/** Returns the command that runs only the generated test. */
function testCommand({ runner, test }: CodePlan, { isNew, wantsScript, tool }: PackagePlan): string {
  if (isNew || wantsScript) return tool.test;
  return runner === 'node' ? `node --test ${test}` : `${tool.exec} ${SCRIPTS[runner]} ${test}`;
}

/** Returns the command that installs Orrery if a folder lacks it, and how to run a tool. */
export function installPlan(folder: string): { install?: string; exec: string } {
  const { tool } = packagePlan(folder);
  const isMissing = !isInstalled(folder, 'orrery');
  return { exec: tool.exec, ...(isMissing && { install: `${tool.add} ${quoted(originFor(folder))}` }) };
}

/** Returns the one command line that prepares the folder, if it needs any. */
function setUpCommands({ folder, package: packaged }: Plan): readonly string[] {
  const { isNew, missing, missingAtRuntime, wantsScript, wantsModule, script, tool } = packaged;
  const first = [
    ...(folder === resolve('.') ? [] : [`cd ${quoted(relative('.', folder))}`]),
    ...(isNew || missing.length > 0 ? [[tool.add, ...missing.map(quoted)].join(' ')] : []),
    ...(missingAtRuntime.length > 0 ? [[tool.addAtRuntime, ...missingAtRuntime].join(' ')] : []),
    ...(wantsModule ? ['npm pkg set type=module'] : []),
    ...(wantsScript ? [`npm pkg set "scripts.test=${script}"`] : []),
  ];
  return first.length > 0 ? [first.join(' && ')] : [];
}

/** Returns the commands to suggest for a starter, relative to the current folder. */
export function starterCommands(plan: StarterPlan): readonly string[] {
  const { design, code, package: packaged } = plan;
  const setUp = setUpCommands(plan);
  const run = `${packaged.tool.exec} orrery run`;
  const last =
    code === undefined ? `${packaged.tool.exec} orrery open ${design} --browser` : testCommand(code, packaged);
  return setUp.length > 0 ? [...setUp, run, last] : [run, `${run} --watch`, last];
}

/** Returns the commands that lead to a tutorial's failure, relative to the current folder. */
export const tutorialCommands = (plan: Plan, template: Template): readonly string[] => [
  ...setUpCommands(plan),
  `${plan.package.tool.exec} orrery ${TUTORIALS[template].command}`,
  ...(plan.code === undefined ? [] : [testCommand(plan.code, plan.package)]),
];
