/** Maps a container that runs Go to programs: its server or worker, and the migrations that precede it. */
import { posix } from 'node:path';
import { at, listAt, unique } from '../design/import/base/data.ts';
import { buildContext } from '../design/import/compose/project-files.ts';
import { lineOf } from '../programs/node/project/launchers.ts';
import { pathFrom } from '../programs/os/base/host-paths.ts';
import { APP } from '../programs/os/base/system.ts';
import { Executables, goCommandOf, type GoBuild } from './go-builds.ts';
import { mountsOf } from './go-files.ts';
import { migrationsOf, sqlFilesIn, unappliedMigrationsOf } from './go-migrations.ts';
import { GoModule } from './go-module.ts';
import { goStepsOf } from './go-steps.ts';
import type { Image } from './image.ts';
import type { Container, Entry, Env, Environment } from './model.ts';
import { runsNode, type NodeProgram, type NodePrograms } from './node-programs.ts';
import type { Step } from './steps.ts';

interface GoProgram extends NodeProgram {
  readonly build: GoBuild;
  /** The options of its machine that replace `command` and `cwd`. */
  readonly options: Entry['options'];
  /** Adds the paths at which the container has these files of the module. */
  placed(files: Env): Env;
}

export const isGo = (program: NodeProgram | undefined): program is GoProgram =>
  program !== undefined && 'build' in program;

const PREPARATION = /^(?:go (?:build|install|mod|get|vet|fmt|version|env)|apk|apt-get|rm|golangci-lint)(?: |$)/;
const GENERATOR = /^(?:go generate|swag|sqlc|templ|wire|buf|protoc|oapi-codegen)(?: |$)/;
/** These tune the build, or a runtime with several threads and more memory. */
const OF_NATIVE_GO = /^(?:CGO_ENABLED|GO(?:PATH|OS|ARCH|PROXY|FLAGS|111MODULE|MAXPROCS|GC|MEMLIMIT))$/;
const USES_TIME_ZONES = /LoadLocation\(|time_?zone["=]|"TZ"/i;
const MIGRATION_IMAGE = /(?:^|\/)(migrate|goose|atlas)(?:-docker)?(?:[:@]|$)/;

/** Returns undefined if the container runs neither a Go program of the project nor one of Go's migration tools. */
export function goProgramsOf(container: Container, image: Image, around: Environment): NodePrograms | undefined {
  const { files } = around;
  const executables = new Executables(image, files);
  const [started, migrations, notes] = [[] as (readonly [GoBuild, Step])[], [] as string[], [] as string[]];
  const steps = goStepsOf(image, files, commandOf(image));
  for (const step of steps) {
    executables.apply(step, image);
    const line = lineOf(step.words);
    const command = goCommandOf(step, image, files);
    const known = command?.verb === 'run' ? command.builds[0] : executables.find(step);
    const folder = known === undefined ? migrationsOf(step, image, files) : undefined;
    const build = known ?? (folder === undefined ? prebuilt(container, image, step, around) : undefined);
    if (build !== undefined) started.push([build, { ...step, words: command?.args ?? step.words.slice(1) }]);
    else if (folder !== undefined) migrations.push(...sqlFilesIn(folder, files));
    else if (GENERATOR.test(line)) notes.push(`"${line}" generates code. Run it first if its output is not committed.`);
    else if (!PREPARATION.test(line)) notes.push(`"${line}" is left out, because it is no Go program of the project.`);
  }
  if (started.length === 0 && (migrations.length === 0 || runsNode({ ...image, base: '' }, steps))) return undefined;
  const certain = started.filter(([, step]) => !step.isConditional);
  const kept = certain.length > 0 ? certain : started.slice(-1);
  for (const [{ main }, { words }] of started.filter((one) => !kept.includes(one)))
    notes.push(`"${[main, ...words].join(' ')}" is left out, because it is in a loop or a conditional.`);
  for (const note of notes) around.note(container.name, note);
  return { programs: kept.map(([build, step]) => programOf(build, step, image, around)), migrations };
}

/** Returns the migrations that developers apply by hand, or undefined if the container does not run Go. */
export function usualGoSetupOf(container: Container, image: Image, around: Environment): NodePrograms | undefined {
  const server = goProgramsOf(container, image, around)?.programs.at(-1);
  return isGo(server) ? { programs: [], migrations: unappliedMigrationsOf(server.build, around.files) } : undefined;
}

/** The image of a migration tool has the tool as its entry point. */
function commandOf({ base, words }: Image): readonly string[] {
  const tool = MIGRATION_IMAGE.exec(base)?.[1];
  if (tool === undefined) return words;
  if (words.length === 0) return [tool, 'up'];
  return /^(?:-|(?:up|postgres)$)/.test(words[0] ?? '') ? [tool, ...words] : words;
}

/** Guesses the package of an executable that is copied into the image, but built outside it or by an unknown tool. */
function prebuilt({ name, service }: Container, image: Image, step: Step, around: Environment): GoBuild | undefined {
  const [word = ''] = step.words;
  const title = posix.basename(word);
  const isCopied = word.includes('/')
    ? image.copies.some(({ target }) => !posix.relative(target, posix.resolve(step.cwd, word)).startsWith('..'))
    : image.copies.some(({ source, target }) => [source, target].some((path) => posix.basename(path) === title));
  if (!isCopied || title.includes('.') || at(service, 'build') === undefined) return undefined;
  const module = GoModule.around(buildContext(service), around.files);
  if (module?.folder !== buildContext(service)) return undefined;
  const all = module.programs();
  const isOnly = all.length === 1 && word === image.words[0] && listAt(service, 'ports').length > 0;
  const isPlain = /golang|alpine(?::|$)|scratch|distroless|debian|ubuntu|busybox/.test(image.base.split(':')[0] ?? '');
  const main = all.find((one) => module.executableOf(one) === title) ?? (isOnly && isPlain ? all[0] : undefined);
  if (main === undefined) return undefined;
  around.note(name, `no command builds ${word}, so it is assumed to be the package ${pathFrom(around.folder, main)}.`);
  return { main, module, tags: [] };
}

function programOf(build: GoBuild, step: Step, image: Image, { files, folder: scenario }: Environment): GoProgram {
  const { main, module } = build;
  const { words: args, cwd } = step;
  const env = Object.fromEntries(Object.entries(step.env).filter(([name]) => !OF_NATIVE_GO.test(name)));
  const layout = mountsOf(image, module.folder, [module.folder, scenario], files);
  const mounts = [...layout].map(([path, source]) => [path, pathFrom(scenario, source)]);
  const needsZones = USES_TIME_ZONES.test(JSON.stringify(env) + module.sourceOf(main));
  const tags = unique([...build.tags, ...(needsZones ? ['timetzdata'] : [])]);
  const options = {
    main: pathFrom(scenario, main),
    args: args.length > 0 ? args : undefined,
    tags: tags.length > 0 ? tags : undefined,
    cwd: cwd === APP ? undefined : cwd,
    mounts: mounts.length > 0 ? Object.fromEntries(mounts) : undefined,
  };
  const placed = (given: Env): Env => {
    const copies = Object.entries(given).flatMap(([name, text]) =>
      [...layout].flatMap(([path, source]) => {
        const inside = posix.relative(source, posix.join(module.folder, name));
        return inside.startsWith('..') ? [] : [[posix.relative(cwd, posix.join(path, inside)), text] as const];
      }),
    );
    return { ...given, ...Object.fromEntries(copies) };
  };
  const command = lineOf(['go', 'run', options.main, ...args]);
  return { command, folder: module.folder, env, isBackground: step.isBackground === true, build, options, placed };
}
