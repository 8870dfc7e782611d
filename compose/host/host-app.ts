/** Describes an application that a developer starts on the host, beside the containers of its databases. */
import { posix } from 'node:path';
import { formatList, listAt, textAt, textOf, unique } from '../../project/base/data.ts';
import { joinPath, type Files } from '../../project/base/sources.ts';
import { parseEnvFile } from '../../project/compose/env-file.ts';
import type { ComposeProject } from '../draft/compose-project.ts';
import { isBlank, originalOf } from '../env/env-examples.ts';
import { goStartIn, ownModuleOf } from '../go/go-guesses.ts';
import { HOST_PROGRAM, START_SCRIPTS, BACKENDS, PORT_IN_CODE, USUAL_VARIABLES } from '../guesses/project.ts';
import { imageOf } from '../base/image.ts';
import type { Container, Entry, Env, Environment } from '../base/model.ts';
import { nodeProgramsOf, scriptsIn } from '../commands/node-programs.ts';
import { portsOf, withServiceAddresses } from '../base/ports.ts';
import { configFilesIn, defaultPortsIn, exampleFromSources, PORT_NAMES } from './program-env.ts';
import { findInSources, packageAbove } from '../guesses/project-sources.ts';

export const fromSources = (folder: string): Container['service'] => ({
  image: 'node',
  working_dir: '/app',
  volumes: [{ source: folder, target: '/app' }],
});

/** Returns the folder of the Node package that uses the services of a Compose file in `folder`. */
export function ownPackageOf(folder: string, files: Files): string | undefined {
  const root = packageAbove(folder, files) ?? folder;
  return [...BACKENDS.map((one) => `${root}/${one}`), root].find(
    (one) => files.read(`${one}/package.json`) !== undefined && START_SCRIPTS.some((name) => name in scriptsIn(one)),
  );
}

/** Completes a service without an image. Only the first such program gets a port by default. */
export function onHost(
  container: Container,
  project: ComposeProject,
  around: Environment,
  isFirst: boolean,
): Container {
  const { files } = around;
  const module = ownModuleOf(project.folder, files);
  const isBelow = module?.startsWith(`${project.folder}/`);
  const root = (isBelow ? undefined : module) ?? packageAbove(project.folder, files) ?? project.folder;
  const given = textAt(container.service, 'working_dir');
  const usual = 'command' in container.service ? root : (module ?? ownPackageOf(root, files) ?? root);
  const folder = given === '' ? usual : joinPath(project.folder, given.replace(/^\/app(?:\/|$)/, ''));
  const dotenv = dotenvOf(container, unique([root, folder]), project, around);
  const lacksConfig = module === undefined && [root, folder].every((one) => configFilesIn(one, files).length === 0);
  const guessed = lacksConfig ? guessDotenv(container, folder, project, around) : {};
  const env = withServiceAddresses(
    { ...guessed, ...dotenv, ...container.env },
    project.containers,
    String.raw`localhost|127\.0\.0\.1`,
  );
  const go = goStartIn(folder, env, files);
  const sources = fromSources(root);
  const service = {
    ...sources,
    network_mode: 'host',
    ...(go && { command: go.command }),
    ports: isFirst ? [go?.port ?? portOf(folder, env, files)] : [],
    ...container.service,
    volumes: [sources, container.service].flatMap((one) => listAt(one, 'volumes')),
    working_dir: joinPath('/app', posix.relative(root, folder)),
  };
  const port = service.ports.length > 0 ? `, on port ${textOf(service.ports)}` : '';
  around.guess(
    HOST_PROGRAM,
    container.name,
    `it runs from the sources as on the host${port}. It gets the variables of .env, if any, in which localhost leads to the services.`,
  );
  const workload = { ...container.workload, environment: new Map(Object.entries(env)) };
  const running = (name: string): Container => ({
    ...container,
    env,
    workload,
    service: { command: name === 'start' ? 'npm start' : `npm run ${name}`, ...service },
  });
  const starts = (one: Container): boolean =>
    nodeProgramsOf(one, imageOf(one, files), { files, folder, note() {}, guess() {} }).programs.length > 0;
  return (
    START_SCRIPTS.filter((name) => name in scriptsIn(folder))
      .map(running)
      .find(starts) ?? running('start')
  );
}

/** Returns the env files that a package has for development or names in its sources, the local overrides last. */
function ownEnvFilesIn(folder: string, files: Files): readonly string[] {
  const isUsed = (name: string): boolean =>
    /\b(?:dev|development|local)\b/.test(name) ||
    findInSources(folder, files, /[jt]s$|^package\.json$/, /['"`/= ]([\w-]*\.env[\w.-]*)/g).includes(name);
  const isLocal = (path: string): number => Number(path.endsWith('.local'));
  return configFilesIn(folder, files)
    .filter((path) => originalOf(posix.basename(path)) === undefined && isUsed(posix.basename(path)))
    .sort((a, b) => isLocal(a) - isLocal(b));
}

/**
 * Returns the variables of the `.env` files in these folders. A loader such as dotenv keeps a variable that is already
 * set, so the value of an example must give way to that of a real file such as `.env.development`.
 */
function dotenvOf({ name }: Container, folders: readonly string[], project: ComposeProject, around: Environment): Env {
  const { envFiles } = project;
  const given: Env = Object.assign({}, ...folders.map((folder) => project.dotenvIn(folder)));
  const env = { ...given };
  if (!folders.some((folder) => envFiles.examples.has(`${folder}/.env`))) return env;
  for (const path of folders.flatMap((folder) => ownEnvFilesIn(folder, around.files))) {
    const own = [...parseEnvFile(envFiles.files.read(path) ?? '', () => undefined, path)].filter(
      ([key, value]) =>
        key in given && envFiles.isExample(key, given[key] ?? '') && !isBlank(value) && value !== env[key],
    );
    Object.assign(env, Object.fromEntries(own));
    if (own.length > 0)
      around.note(name, `${posix.basename(path)} overrides the example: ${formatList(own.map(([key]) => key))}.`);
  }
  return env;
}

/** Supplies the `.env` of a package that has no example of it, and returns its variables. */
function guessDotenv(container: Container, folder: string, project: ComposeProject, around: Environment): Env {
  const path = `${folder}/.env`;
  if (!project.envFiles.guessed.has(path)) {
    const port = portsOf(container)[0]?.target ?? portOf(folder, container.env, around.files);
    const example = { ...exampleFromSources(folder, around.files, String(port)), ...project.dotenvIn(folder) };
    const names = Object.keys(example).filter((name) => !(name in container.env));
    project.envFiles.guessed.set(path, names.map((name) => `${name}=${example[name]}\n`).join(''));
    if (names.length > 0)
      around.guess(
        USUAL_VARIABLES,
        container.name,
        `there is no .env and no example, so these are guessed: ${formatList(names)}.`,
      );
  }
  return project.dotenvIn(folder);
}

export function portOf(folder: string, env: Env, files: Files): string {
  const inFiles = configFilesIn(folder, files).map((path) =>
    Object.fromEntries(parseEnvFile((files.read(path) ?? '').replaceAll('$', ''), () => undefined, path)),
  );
  const named = [env, ...inFiles].flatMap((one) => PORT_NAMES.map((name) => one[name] ?? ''));
  const among = /(?:main|server|index|app|env|config|www)\.[cm]?[jt]s$/;
  return (
    named.find((port) => /^\d+$/.test(port)) ??
    findInSources(folder, files, among, PORT_IN_CODE)[0] ??
    defaultPortsIn(folder, files)[0] ??
    '3000'
  );
}

/** Returns the option `hostPorts`. `fixed` has the ports of the services that ignore those of their containers. */
export const hostPortsOf = (
  containers: readonly Container[],
  entries: readonly Entry[],
  fixed: readonly (readonly [hosts: readonly string[], port: number])[],
): Env =>
  Object.fromEntries(
    containers
      .filter(({ name }) => entries.some((entry) => entry.name === name))
      .flatMap((one) =>
        portsOf(one).map(({ target, published = target }) => [
          published,
          `${one.name}:${fixed.find(([hosts]) => hosts.includes(one.name))?.[1] ?? target}`,
        ]),
      ),
  );
