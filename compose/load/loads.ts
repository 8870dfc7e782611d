/** Chooses the options of each `httpLoad`, from `x-orrery` and the files of the service. */
import { existsSync } from 'node:fs';
import { formatList } from '../../project/base/data.ts';
import { baseName, joinPath } from '../../project/base/sources.ts';
import { buildContext } from '../../project/compose/project-files.ts';
import { httpLoad, type HttpLoadOptions } from '../../programs/http-load.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import type { ComposeProject } from '../draft/compose-project.ts';
import { GoModule } from '../go/go-module.ts';
import { HTTP_PORT } from '../guesses/project.ts';
import type { Entry, Env, Environment } from '../base/model.ts';
import { OPENAPI_FILE, openApiFilesIn } from '../guesses/openapi-files.ts';
import { healthcheckUrl, portsOf } from '../base/ports.ts';
import { firstRecorded, recordingOf, withAddresses, type Target } from './recording.ts';

/** Returns the programs that get load. `published` are those that users can reach. */
export function targetsOf(
  project: ComposeProject,
  published: readonly Target[],
  all: readonly Target[],
): readonly Target[] {
  const { settings } = project;
  const { load = {}, login } = settings.data;
  const names = all.map(({ container }) => container.name);
  const [url] = [load.url ?? []].flat();
  if (url !== undefined && !(URL.canParse(url) && url.startsWith('http')))
    settings.reject(['load', 'url'], url, `a URL such as http://${names[0]}:3000`);
  const [named, other = named] = Object.entries({ url: url && new URL(url).hostname, service: load.service }).flatMap(
    ([key, name]) => {
      if (name === undefined) return [];
      const isMeant = ({ container: one }: Target): boolean =>
        [one.name, one.name.toLowerCase(), ...one.aliases].includes(name);
      return [...published, ...all].find(isMeant) ?? settings.rejectName(['load', key], name, 'a program', names);
    },
  );
  if (other?.container !== named?.container)
    settings.reject(['load', 'service'], load.service, `no value, because load.url selects ${named?.container.name}`);
  const usual = published.length > 0 ? published : all.filter(({ addresses }) => addresses.length > 0).slice(0, 1);
  const peers = all.map((one) => published.find(({ container }) => container === one.container) ?? one);
  const recorded = load.har === undefined || named !== undefined ? undefined : firstRecorded(project, peers, usual[0]);
  const only = named ?? recorded;
  const chosen = (only === undefined ? usual : [only]).map((one) => ({ ...one, peers }));
  if (login === undefined && Object.keys(load).length === 0) return chosen;
  if (url === undefined && !chosen[0]?.addresses.length)
    settings.reject(
      ['load', 'url'],
      url,
      `a URL such as http://${load.service ?? names[0]}:3000, because no port is known`,
    );
  if (chosen.length > 1 && (load.steps || load.har || typeof load.openapi === 'string' || Array.isArray(login)))
    settings.reject(['load', 'service'], undefined, `the service that gets these requests: ${formatList(names)}`);
  return chosen;
}

export function loadOptions(target: Target, project: ComposeProject, around: Environment): Entry['options'] {
  const { settings } = project;
  const { load: { service: _, ...load } = {}, login } = settings.data;
  const openapi = documentOf(target, project, around);
  // Without a document, the path of the health check is the only one that is known.
  const path = (openapi === true && healthcheckUrl(target.container)[1]) || '/';
  const urls = target.addresses.map((address) => `http://${address}${path}`);
  const [only, other] = portsOf(target.container);
  const isStated = other === undefined && target.addresses.every((address) => address.endsWith(`:${only?.target}`));
  if (load.url === undefined && !isStated)
    around.guess(HTTP_PORT, target.container.name, `it is assumed to serve HTTP at ${formatList(target.addresses)}.`);
  // A project's own certificate is issued for localhost or its public name, and may have expired by the simulated date.
  const tls = [load.url ?? []].flat().some((url) => url.startsWith('https:')) && { tls: { rejectUnauthorized: false } };
  const hasSessions = (openapi ?? load.steps ?? load.har) !== undefined || Array.isArray(login);
  const { peers = [] } = target;
  const options = {
    url: urls.length === 1 ? urls[0] : urls,
    ...load,
    ...(load.har !== undefined && { har: recordingOf(project, peers, around.folder) }),
    ...(load.steps !== undefined && { steps: withAddresses(load.steps, ['load', 'steps'], peers, project) }),
    ...tls,
    openapi,
    login: withAddresses(login, ['login'], peers, project),
    explore: hasSessions ? (load.explore ?? true) : load.explore,
  };
  settings.locating(
    (keys) => (keys[0] === 'login' ? keys : ['load', ...keys]),
    () => httpLoad(options as HttpLoadOptions).prepare(around.folder),
  );
  return options;
}

function documentOf(
  { container, entry }: Target,
  { settings, folder }: ComposeProject,
  around: Environment,
): string | true | undefined {
  const { openapi, steps, har, explore } = settings.data.load ?? {};
  if (steps !== undefined && openapi === undefined && explore === undefined)
    around.note(
      container.name,
      'it gets only load.steps. Set load.explore: true to add its other routes and its login.',
    );
  if (openapi === false || (openapi === undefined && explore !== true && (steps ?? har) !== undefined))
    return undefined;
  if (openapi === true || openapi?.startsWith('/')) return openapi;
  if (openapi !== undefined) {
    if (existsSync(joinPath(folder, openapi))) return pathFrom(around.folder, joinPath(folder, openapi));
    settings.reject(['load', 'openapi'], openapi, 'an existing file, or a path on the service such as /docs-json');
  }
  const { main, cwd = '.' } = entry.options as Partial<Env>;
  const home = joinPath(around.folder, main ?? cwd);
  const own = main === undefined ? [home] : [home, GoModule.around(home, around.files)?.folder ?? home];
  const found = [...own, buildContext(container.service) || folder].map((one) => openApiFilesIn(one, around.files));
  const paths = (found.find((list) => list.length > 0) ?? []).map((path) => pathFrom(around.folder, path));
  const [first] = [...paths.filter((path) => baseName(path).startsWith(`${container.name}.`)), ...paths];
  const hasOthers = new Set(paths.map((path) => path.replace(/\.\w+$/, ''))).size > 1;
  if (first !== undefined) {
    const others = hasOthers ? `, and load.openapi selects another: ${formatList(paths, 4)}` : '';
    around.guess(OPENAPI_FILE, container.name, `${first} is assumed to describe it${others}.`);
  }
  return first ?? true;
}
