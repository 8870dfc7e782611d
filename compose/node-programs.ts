/** Maps a container that runs Node to programs: its server or worker, and the migrations that precede it. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { at, textOf } from '../design/import/base/data.ts';
import { folderOf, joinPath } from '../design/import/base/sources.ts';
import { buildContext } from '../design/import/compose/project-files.ts';
import { currentHostFiles } from '../programs/node/project/file-view.ts';
import { invocationOf } from '../programs/node/project/command.ts';
import { parseNodeOptions } from '../programs/node/project/node-options.ts';
import { PACKAGE_MANAGERS } from '../programs/node/project/package-scripts.ts';
import { isEnvFile } from './env-examples.ts';
import { LAUNCHERS, lineOf } from '../programs/node/project/launchers.ts';
import { startOf } from '../programs/node/project/program.ts';
import { sourceOfOutput } from '../programs/node/project/tsconfig.ts';
import type { Image } from './image.ts';
import type { Container, Env, Environment } from './model.ts';
import { prismaMigrations, prismaSetting } from './prisma.ts';
import { StepReader, type Step } from './steps.ts';
import { pathFrom } from '../programs/os/base/host-paths.ts';

export interface NodeProgram {
  readonly command: string;
  /** The absolute path of its folder in the project. */
  readonly folder: string;
  readonly env: Env;
  readonly isBackground: boolean;
  /**
   * The processes above it in the container: `none` if it is process 1, `forwards` if each passes signals on to it, as tini does, and
   * `ignores` if one does not, as a shell without `exec`.
   */
  readonly parent?: 'none' | 'forwards' | 'ignores';
  /** The paths of the env files that the command loads. */
  readonly envFiles?: readonly string[];
}

export interface NodePrograms {
  /** The programs in the order in which they run. */
  readonly programs: readonly NodeProgram[];
  /** The folders of the SQL migrations that a tool would apply which cannot run on a simulated machine. */
  readonly migrations: readonly string[];
}

const NODE_COMMAND = /^(?:node|nodejs|npm|npx|yarn|pnpm|tsx|ts-node(?:-dev)?|nodemon|nest|pm2[\w-]*)$/;
/** Installation and housekeeping. */
const INSTALL =
  /^(?:npm (?:ci|i|install|rebuild)|yarn(?: install| --[\w-]+|$)|pnpm (?:i|install)|corepack|rimraf|rm|del-cli|eslint|prettier|apk|apt(?:-get)?|docker(?:-compose)?)(?: |$)/;
const BUILD =
  /^(?:tsc|tsc-alias|tspc|tsdown|rollup|copyfiles|cpx|cpy|ncp|shx|tsup|swc|babel|webpack|esbuild|cp|mkdir|(?:nest|next|turbo(?: run)?) build|(?:prisma|drizzle-kit) generate|prisma (?:format|validate))(?: |$)/;
const FRONT_END =
  /^(?:vite|react-scripts|ng|vue-cli-service|webpack(?:-dev-server| serve)|(?:next|nuxt|astro) dev|serve|prisma studio|storybook)(?: |$)/;

/** A script with a tool that cannot run, or that passes a build's output to one. */
const NEEDS_MAPPING =
  /\b(?:prisma|drizzle-kit|dbmate|tsc|tsc-watch|pm2|concurrently|npm-run-all|run-[sp])\b|typeorm.*\b(?:dist|build)\/|^(?:npm|pnpm|yarn) .*typeorm/;

export const runsNode = (image: Image, steps: readonly Step[]): boolean =>
  /(?:^|\/)node(?:js)?[\w-]*(?:[:@]|$)/.test(image.base) ||
  steps.some(({ words }) => NODE_COMMAND.test(posix.basename(words[0] ?? '')));

export const folderText = (folder: string, path: string): string =>
  pathFrom(folder, path).replace(/^\.$/, "the scenario's folder");

export function nodeProgramsOf(container: Container, image: Image, around: Environment): NodePrograms {
  const reader = new ProgramReader(container, image, around);
  // Distroless images have Node as their entry point, and the official ones add it to a script.
  const words = /^-|\.[cm]?js$/.test(image.words[0] ?? '') ? ['node', ...image.words] : image.words;
  if (words.length === 0) around.note(container.name, 'it has no command, so npm start is assumed.');
  for (const step of reader.steps.all(words.length === 0 ? ['npm', 'start'] : words)) reader.add(step, 0);
  return reader;
}

class ProgramReader implements NodePrograms {
  readonly programs: NodeProgram[] = [];
  readonly migrations: string[] = [];
  readonly steps: StepReader;
  private readonly container: Container;
  private readonly image: Image;
  private readonly around: Environment;

  constructor(container: Container, image: Image, around: Environment) {
    this.container = container;
    this.image = image;
    this.around = around;
    this.steps = new StepReader(image, around.files);
  }

  private note(text: string): void {
    this.around.note(this.container.name, text);
  }

  private folderOf(cwd: string): string | undefined {
    const { image, container } = this;
    const manifest = image.sourcesOf(posix.join(cwd, 'package.json')).find((path) => existsSync(path));
    if (manifest !== undefined) return folderOf(manifest);
    const context = at(container.service, 'build') === undefined ? [] : [buildContext(container.service)];
    const withPackage = context.filter((folder) => existsSync(`${folder}/package.json`));
    return [...image.sourcesOf(cwd), ...withPackage].find((path) => currentHostFiles().kind(path) === 'folder');
  }

  add(step: Step, depth: number): void {
    const line = lineOf(step.words);
    const tool = line.replace(
      /^(?:npx(?: -y| --yes)?|pnpm exec|pnpm|yarn) (?=prisma|drizzle-kit)|^npx |^\S*\.bin\/|^(?:dotenvx?|env-cmd) .*?(?=prisma |drizzle-kit )/,
      '',
    );
    const folder = this.folderOf(step.cwd);
    if (INSTALL.test(line)) return;
    if (folder === undefined) return this.note(`the project has no folder for ${step.cwd}, where it runs "${line}".`);
    const where = folderText(this.around.folder, folder);
    if (/^prisma (?:migrate (?:deploy|dev|reset)|db push)/.test(tool)) return this.addPrisma(folder, tool);
    if (tool.startsWith('prisma db seed') && !step.isConditional) return this.addPrismaSeed(folder, step, depth);
    if (/^drizzle-kit (?:migrate|push)/.test(tool)) return this.addDrizzle(folder, tool);
    if (/^dbmate .*\b(?:up|migrate)$/.test(tool))
      return void this.migrations.push(
        joinPath(folder, / (?:-d|--migrations-dir)[ =](\S+)/.exec(tool)?.[1] ?? 'db/migrations'),
      );
    if (step.isConditional) return this.note(`"${line}" is left out, because it is in a loop or a conditional.`);
    if (FRONT_END.test(tool)) return this.note(`"${line}" is left out, because it serves a front end.`);
    if (BUILD.test(tool)) return this.note(`"${line}" is a build step. If the program needs it, run it in ${where}.`);
    const words = step.words.map((word, i) => this.wordInProject(word, step, folder, i));
    const isUnbuiltOrm = tool.startsWith('typeorm ') && /\.ts\b/.test(lineOf(words));
    if (isUnbuiltOrm) words.splice(0, words[0] === 'npx' ? 2 : 1, 'typeorm-ts-node-commonjs');
    const program = withEnvFiles({
      command: lineOf(words),
      folder,
      env: step.env,
      isBackground: step.isBackground === true,
    });
    const problem = problemOf(program);
    const script = depth < 8 ? scriptOf(step, folder) : undefined;
    if (
      script !== undefined &&
      (problem !== undefined || [FRONT_END, BUILD, INSTALL, NEEDS_MAPPING].some((pattern) => pattern.test(script.text)))
    ) {
      for (const inner of this.steps.ofScript(script.text, { ...step, cwd: script.cwd })) this.add(inner, depth + 1);
      return;
    }
    const executable = /^a command that starts one Node program, but "(.+)" is neither/.exec(problem ?? '')?.[1];
    const needsInstall =
      executable === undefined ? /there is no \S*\/node_modules\//.test(problem ?? '') : declares(folder, executable);
    if (problem === undefined || needsInstall) this.programs.push(program);
    else if (executable !== undefined)
      this.note(`"${line}" is left out, because ${executable} is not a package of the project.`);
    else this.note(`"${line}" is left out. Orrery expected ${problem.replaceAll(`${this.around.folder}/`, '')}.`);
  }

  private addPrisma(folder: string, line: string): void {
    const migrations = prismaMigrations(folder, line);
    if (migrations !== undefined) this.migrations.push(migrations);
    else
      this.note(
        `"${line}" cannot run. Write the schema to a file with "prisma migrate diff --script", and give it to postgres().`,
      );
  }

  private addPrismaSeed(folder: string, step: Step, depth: number): void {
    const seed = depth < 8 ? prismaSetting(folder, 'seed') : '';
    if (seed === '') this.note('"prisma db seed" is left out, because its command was not found.');
    // Prisma splits the command at spaces, without a shell, so JSON arguments keep their quotes.
    else this.add({ ...step, words: seed.trim().split(/ +/) }, depth + 1);
  }

  private addDrizzle(folder: string, line: string): void {
    const given = /--config[ =](\S+)/.exec(line)?.[1];
    const paths = given === undefined ? ['ts', 'js', 'json'].map((type) => `drizzle.config.${type}`) : [given];
    const config = paths.map((path) => this.around.files.read(joinPath(folder, path))).find(Boolean) ?? '';
    const migrations = joinPath(folder, /\bout"?\s*:\s*["'`]([^"'`]+)/.exec(config)?.[1] ?? 'drizzle');
    if (existsSync(migrations)) this.migrations.push(migrations);
    else this.note(`"${line}" cannot run. Write migrations with "drizzle-kit generate", and give them to postgres().`);
  }

  /** Returns the project's path for the entry file, or for its TypeScript source if the project is not built. */
  private wordInProject(word: string, { cwd, words }: Pick<Step, 'cwd' | 'words'>, folder: string, i: number): string {
    if (i === 0) return word.endsWith('/node') ? 'node' : word;
    const [, option, value = ''] = /^(--?[\w-]+=)(.+\.[cm]?js)$/.exec(word) ?? [];
    if (option !== undefined) return option + this.wordInProject(value, { cwd, words }, folder, i);
    const isFile =
      /^[^-].*\.[cm]?[jt]s$/.test(word) ||
      (words.slice(0, i).some((one) => /^(?:node(?:mon)?|-d)$/.test(one)) &&
        /^[^-@].*\/|^\/|^(?:dist|build|main)$/.test(word));
    const own = joinPath(folder, word);
    if (!isFile || (!word.startsWith('/') && (existsSync(own) || existsSync(`${own}.js`)))) return word;
    const paths = [...this.image.sourcesOf(posix.resolve(cwd, word)), ...(word.startsWith('/') ? [] : [own])];
    const found = paths.find((path) => existsSync(path)) ?? paths.map(sourceOf).find((path) => path !== undefined);
    return found === undefined ? word : `${word.startsWith('./') ? './' : ''}${pathFrom(folder, found)}`;
  }
}

function sourceOf(output: string): string | undefined {
  // Nest and Nx build all applications of a monorepo into one folder.
  const usual = [
    output.replace(/\/dist\/(apps\/[^/]+)\/(?:src\/)?(.*?)(?:\.js)?$/, '/$1/src/$2.ts'),
    output.replace(/\/(?:dist|build)\/(?:src\/)?(.*?)(?:\.js)?$/, '/src/$1.ts'),
  ].find((path) => existsSync(path));
  try {
    return sourceOfOutput(output) ?? usual;
  } catch {
    // The tsconfig.json extends one of a package that is not installed yet.
    return usual;
  }
}

function withEnvFiles(program: NodeProgram): NodeProgram {
  const files = currentHostFiles();
  try {
    const { execArgv, cwd } = invocationOf(program.command, { files, cwd: program.folder, env: program.env });
    const ofNode = parseNodeOptions(execArgv).envFiles.map(({ path }) => joinPath(cwd, path));
    const ofLaunchers = files
      .results()
      .map(([, path]) => joinPath(cwd, path))
      .filter((path) => isEnvFile(posix.basename(path)));
    return { ...program, envFiles: [...ofNode, ...ofLaunchers, joinPath(cwd, '.env')] };
  } catch {
    // `problemOf` reports it.
    return program;
  }
}

/** Returns what `machines()` would expect instead of this program, if it would reject it. */
function problemOf({ command, folder, env, envFiles = [] }: NodeProgram): string | undefined {
  try {
    const files = Object.fromEntries(envFiles.map((path) => [path, '']));
    return void startOf({ command, cwd: folder, env, files }, '', folder);
  } catch (error) {
    return (error as { expected?: string }).expected ?? `a valid project: ${(error as Error).message}`;
  }
}

export function manifestIn(folder: string): unknown {
  try {
    return currentHostFiles().scope(folder);
  } catch {
    return undefined;
  }
}

/** Whether the project depends on a package that probably has this executable, such as `knex` or `sequelize-cli`. */
export const declares = (folder: string, executable: string): boolean =>
  ['dependencies', 'devDependencies']
    .flatMap((key) => Object.keys(at(manifestIn(folder), key) ?? {}))
    .filter((name) => !name.startsWith('@types/'))
    .some((name) => name.split(/[@/]/).some((part) => part === executable || part === `${executable}-cli`));

export const scriptsIn = (folder: string): Env =>
  Object.fromEntries(
    Object.entries(at(manifestIn(folder), 'scripts') ?? {}).map(([name, text]) => [name, textOf(text)]),
  );

/** Returns what a package manager or nodemon runs, with the `pre` script, and its folder in the container. */
function scriptOf(
  { words: [tool = '', ...args], cwd, env }: Step,
  folder: string,
): { text: string; cwd: string } | undefined {
  if (!/^(?:npm|npx|yarn|pnpm|nodemon)$/.test(tool)) return undefined;
  const shell = { files: currentHostFiles(), cwd: folder, env };
  try {
    const next = PACKAGE_MANAGERS[tool]?.(['--ignore-scripts', ...args], shell) ?? LAUNCHERS[tool]?.(args, shell);
    const [place, name] = [next?.cwd ?? folder, next?.env?.['npm_lifecycle_event']];
    const before = args.includes('--ignore-scripts') ? undefined : scriptsIn(place)[`pre${name}`];
    return { text: `${before ?? ''}\n${next?.line}`.trim(), cwd: posix.resolve(cwd, pathFrom(folder, place)) };
  } catch {
    return undefined;
  }
}
