/** Guesses how a Go project starts if its Compose file does not build it. */
import { posix } from 'node:path';
import { at, textAt } from '../../project/base/data.ts';
import { productOfImage } from '../../project/base/products.ts';
import type { Files } from '../../project/base/sources.ts';
import { lineOf } from '../../programs/node/project/launchers.ts';
import type { ComposeProject } from '../draft/compose-project.ts';
import { GoModule } from './go-module.ts';
import { LISTENS, SERVER_NAME, TOOL_NAME, OWN_PORT, PORT_IN_SOURCE, GO_IMAGE } from '../guesses/project.ts';
import type { Container, Env, Environment } from '../base/model.ts';

/** Returns the folder of the Go module that uses the services of a Compose file in `folder`. */
export function ownModuleOf(folder: string, files: Files): string | undefined {
  const above = files.read(`${folder}/package.json`) === undefined ? ['..', '../..'] : [];
  return ['.', 'backend', 'server', 'api', 'src', 'app', ...above]
    .map((one) => posix.join(folder, one))
    .find((one) => goStartIn(one, {}, files) !== undefined);
}

/** Returns the command and the port of the server in the module at `folder`. */
export function goStartIn(folder: string, env: Env, files: Files): { command: string; port: string } | undefined {
  const module = GoModule.around(folder, files);
  if (module?.folder !== folder) return undefined;
  const ranked = module.programs().map((main) => {
    const path = `.${main.slice(folder.length)}`;
    const source = module.sourceOf(main);
    const rank = (LISTENS.test(source) ? 4 : 0) + (TOOL_NAME.test(path) ? 0 : 2) + (SERVER_NAME.test(path) ? 1 : 0);
    return { path, source, rank };
  });
  const [server] = ranked.sort((a, b) => b.rank - a.rank);
  if (server === undefined) return undefined;
  const subcommand = /\bUse:\s*"(server?|start|api|http)\b/
    .exec(server.source.replace(/rootCmd :?= [^}]*/i, ''))
    ?.slice(1);
  const configs = module.paths.filter((path) => /\/config[^/]*(?:\/[^/]+)?\.(?:ya?ml|toml|json)$|\.env$/.test(path));
  const ports = [
    ...Object.entries(env).map(([name, value]) => OWN_PORT.test(name) && /(?:^|:)(\d+)$/.exec(value)?.[1]),
    ...[...configs.map((path) => files.read(path) ?? ''), server.source].map((text) =>
      PORT_IN_SOURCE.exec(text)?.slice(1).join(''),
    ),
  ];
  return { command: lineOf(['go', 'run', server.path, ...(subcommand ?? [])]), port: ports.find(Boolean) || '8080' };
}

/** Gives a container the Dockerfile of its image, if another service or the project's own scripts build that image. */
export function withGoBuild(
  container: Container,
  { containers: all, folder }: ComposeProject,
  around: Environment,
): Container {
  const { name, service } = container;
  const image = textAt(service, 'image');
  if (at(service, 'build') !== undefined || image === '' || productOfImage(image) !== undefined) return container;
  const module = GoModule.around(folder, around.files);
  if (module === undefined) return container;
  const shared = all.find((one) => one.service['image'] === image && at(one.service, 'build') !== undefined);
  if (shared !== undefined) return { ...container, service: { ...service, build: shared.service['build'] } };
  const [title = ''] = posix.basename(image).split(/[:@]/);
  if (/^(?:golang|migrate|goose|atlas)$/.test(title)) return container;
  const isOfModule = title === module.executableOf(module.folder).toLowerCase();
  const dockerfile = module.paths
    .map((path) => posix.relative(module.folder, path))
    .filter((path) => /dockerfile[^/]*$/i.test(path))
    .filter((path) => path.split(/[./]/).includes(title) || (isOfModule && path === 'Dockerfile'))
    .find((path) => /\bgolang\b/.test(around.files.read(`${module.folder}/${path}`) ?? ''));
  if (dockerfile === undefined) return container;
  around.guess(GO_IMAGE, name, `its image is assumed to be built from ${dockerfile}.`);
  return { ...container, service: { ...service, build: { context: module.folder, dockerfile } } };
}
