/** Describes the services of a Compose project as workloads. */
import { ConfigError } from '../../sim/index.ts';
import {
  at,
  countOf,
  fieldsOf,
  formatList,
  groupByEach,
  listAt,
  quantityOf,
  textAt,
  textOf,
  unique,
  type Units,
} from '../base/data.ts';
import type { SourceDocument } from '../base/sources.ts';
import {
  MAX_WORKLOADS,
  workloadOf,
  type Probe,
  type Route,
  type Runtime,
  type System,
  type Warn,
  type Workload,
} from '../base/system.ts';
import { keyed } from './merge.ts';
import { buildContext, configsOf, dockerfileOf, foldersOf } from './project-files.ts';
import { loadProject, type ComposeOptions, type Project } from './project.ts';
import { parseEnvFile } from './env-file.ts';
import { portMapping } from './ports.ts';

export function readCompose(documents: readonly SourceDocument[], options: ComposeOptions, warn: Warn): System {
  const project = loadProject(documents, options, warn);
  const file = documents[0]?.file ?? '';
  const all = Object.entries(project.services);
  if (all.length === 0) throw new ConfigError(`${file}: services`, undefined, 'at least one service');
  if (all.length > MAX_WORKLOADS) throw new ConfigError(`${file}: services`, all.length, 'at most 1,000 services');
  const { inactive, neededProfiles } = inactiveServices(project, options.profiles ?? [], file);
  const active = all.filter(([name]) => !inactive.has(name));
  const jobs = new Set(
    active.flatMap(([, service]) =>
      Object.entries(keyed(at(service, 'depends_on')))
        .filter(([, how]) => at(how, 'condition') === 'service_completed_successfully')
        .map(([name]) => name),
    ),
  );
  const workloads = active.map(([name, service]) => {
    const stage = dockerfileOf(service, options.files);
    if (stage.baseImage === '') for (const problem of stage.problems) warn(`${name}: ${problem}`);
    const waitsFor = unique([...Object.keys(keyed(at(service, 'depends_on'))), ...linksOf(service).values()]);
    const unknown = waitsFor.filter((other) => !Object.hasOwn(project.services, other));
    if (unknown.length > 0) warn(`${name} depends on ${formatList(unknown)}, which the files do not define.`);
    const built = ['dockerfile', 'target'].map((key) => textAt(service, `build.${key}`));
    const image = textAt(service, 'image');
    return workloadOf(name, {
      image,
      baseImage: stage.baseImage,
      code: image || (at(service, 'build') === undefined ? name : [buildContext(service), ...built].join(' ')),
      command:
        `${textAt(service, 'entrypoint') || stage.entrypoint} ${textAt(service, 'command') || stage.command}`.trim(),
      environment: new Map([...stage.environment, ...environmentOf(name, service, project, options, warn)]),
      configs: configsOf(service, stage, project.configs, options.files),
      ...foldersOf(service),
      waitsFor,
      routes: labelRoutes(`${image} ${stage.baseImage}`, active),
      published: listAt(service, 'ports').flatMap(publishedPort),
      isJob: jobs.has(name) || textAt(service, 'deploy.mode').endsWith('-job'),
      runtime: runtimeOf(service, `${file}: services.${name}`),
    });
  });
  return { format: 'Compose', workloads, inactive, neededProfiles, resolve: resolver(workloads, project) };
}

function inactiveServices(
  { services, variable }: Project,
  given: readonly string[],
  file: string,
): Required<Pick<System, 'inactive' | 'neededProfiles'>> {
  const profilesOf = (service: unknown): string[] => listAt(service, 'profiles').map(textOf);
  const known = unique(Object.values(services).flatMap(profilesOf));
  const unknown = given.find((profile) => profile !== '*' && !known.includes(profile));
  if (unknown !== undefined)
    throw new ConfigError('profile', unknown, `a profile of ${file}: ${formatList(known) || 'it has none'}`);
  const enabled = given.length > 0 ? given : (variable('COMPOSE_PROFILES') ?? '').split(',').map((one) => one.trim());
  const inactive = new Map<string, string>();
  const neededProfiles = new Map<string, string>();
  for (const [name, service] of Object.entries(services)) {
    const profiles = profilesOf(service);
    if (profiles.length > 0 && !enabled.some((one) => one === '*' || profiles.includes(one))) {
      inactive.set(name, `needs --profile ${profiles[0]}`);
      neededProfiles.set(name, profiles[0] as string);
    } else if (instancesOf(service, `${file}: services.${name}`) === 0) inactive.set(name, 'scaled to zero');
  }
  return { inactive, neededProfiles };
}

/** Maps the alias of each link to its service. */
export const linksOf = (service: unknown): ReadonlyMap<string, string> =>
  new Map(
    listAt(service, 'links').map((link) => {
      const [name = '', alias = name] = textOf(link).split(':');
      return [alias.toLowerCase(), name];
    }),
  );

/** A service is known by its name, container name, host name and aliases, to services on the same network. */
function resolver(workloads: readonly Workload[], { services }: Project): System['resolve'] {
  const networksOf = ({ name }: Workload): readonly string[] => {
    const networks = Object.keys(keyed(at(services[name], 'networks')));
    return networks.length === 0 ? ['default'] : networks;
  };
  const byHost = groupByEach(workloads, ({ name }) => {
    const service = services[name];
    const aliases = Object.values(keyed(at(service, 'networks'))).flatMap((network) => listAt(network, 'aliases'));
    const hosts = [name, `tasks.${name}`, at(service, 'container_name'), at(service, 'hostname'), ...aliases];
    return hosts.map((host) => textOf(host).toLowerCase()).filter((host) => host !== '');
  });
  const hasNetworkMode = ({ name }: Workload): boolean => at(services[name], 'network_mode') !== undefined;
  return (host, from) => {
    const name = linksOf(services[from.name]).get(host.toLowerCase()) ?? host;
    const own = networksOf(from);
    return (byHost.get(name.toLowerCase()) ?? []).filter(
      (to) => hasNetworkMode(from) || hasNetworkMode(to) || networksOf(to).some((one) => own.includes(one)),
    );
  };
}

export function environmentOf(
  name: string,
  service: unknown,
  project: Project,
  { files }: ComposeOptions,
  warn: Warn,
): Map<string, string> {
  const own = new Map<string, string | undefined>();
  for (const [key, value] of Object.entries(keyed(at(service, 'environment'))))
    own.set(key, value === null ? project.variable(key) : textOf(value));
  const outer = (key: string): string | undefined => project.variable(key) ?? own.get(key);
  const values = new Map<string, string>();
  for (const entry of listAt(service, 'env_file')) {
    const path = textAt(entry, 'path');
    const format = textAt(entry, 'format');
    const text = files?.read(path);
    if (text === undefined && at(entry, 'required') !== false)
      warn(`${name}: the env file ${path} cannot be read, so the addresses in it are missing.`);
    if (format !== '' && format !== 'raw')
      warn(`${name}: Compose rejects the format "${format}" of ${path}. The only format is raw.`);
    const options = { earlier: values, isRaw: format === 'raw', warn };
    for (const [key, value] of parseEnvFile(text ?? '', outer, path, options)) values.set(key, value);
  }
  // A variable that `environment` only names, and that is not set, also removes the value of an env file.
  for (const [key, value] of own) {
    if (value === undefined) values.delete(key);
    else values.set(key, value);
  }
  return values;
}

/** A port without a fixed number on the host is not where users arrive. */
function publishedPort(port: unknown): number[] {
  const number = Number.parseInt(portMapping(port).published, 10);
  return number > 0 ? [number] : [];
}

/** Traefik, nginx-proxy and caddy-docker-proxy take their routes from the labels or variables of other services. */
function labelRoutes(image: string, services: readonly (readonly [string, unknown])[]): readonly Route[] {
  const proxy = /traefik|nginx-proxy|caddy/.exec(image)?.[0];
  if (proxy === undefined) return [];
  const routeNames = ([name, service]: readonly [string, unknown]): readonly string[] => {
    const labels = { ...keyed(at(service, 'labels')), ...keyed(at(service, 'deploy.labels')) };
    const keys = Object.keys(labels);
    if (proxy === 'nginx-proxy') return [textOf(keyed(at(service, 'environment'))['VIRTUAL_HOST'])].filter(Boolean);
    if (textOf(labels['traefik.enable']) === 'false' || !keys.some((key) => key.startsWith(proxy))) return [];
    return [keys.map((key) => /^traefik\.http\.services\.([^.]+)/.exec(key)?.[1]).find(Boolean) ?? name];
  };
  return [...groupByEach(services, routeNames)].map(([name, members]) => ({
    name,
    hosts: members.map(([member]) => member),
    source: proxy === 'nginx-proxy' ? 'VIRTUAL_HOST' : 'labels',
  }));
}

const instancesOf = (service: unknown, where: string): number =>
  countOf(at(service, 'deploy.replicas'), `${where}.deploy.replicas`) ??
  countOf(at(service, 'scale'), `${where}.scale`) ??
  1;

const BYTES: Units = new Map(
  Object.entries({ '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 }).flatMap(([prefix, factor]) =>
    ['', 'b', 'i', 'ib'].map((suffix) => [prefix + suffix, factor] as const),
  ),
);

function runtimeOf(service: unknown, where: string): Runtime {
  const cpus = (path: string): number | undefined =>
    quantityOf(at(service, path), new Map(), `${where}.${path}`, '0.5');
  const bytes = (path: string): number | undefined =>
    quantityOf(textAt(service, path).toLowerCase().replace(/^-1$/, ''), BYTES, `${where}.${path}`, '512m');
  return {
    instances: instancesOf(service, where),
    cpuLimit: cpus('deploy.resources.limits.cpus') ?? cpus('cpus'),
    memory: bytes('deploy.resources.limits.memory') ?? bytes('mem_limit'),
    healthcheck: healthcheckOf(at(service, 'healthcheck'), `${where}.healthcheck`),
    gracePeriod: secondsOf(at(service, 'stop_grace_period'), `${where}.stop_grace_period`),
  };
}

/** The defaults are Docker's. */
function healthcheckOf(check: unknown, where: string): Probe | undefined {
  const { disable, test, interval, timeout, retries } = fieldsOf(check);
  if (check === undefined || textOf(disable) === 'true' || textOf(test) === 'NONE') return undefined;
  return {
    every: secondsOf(interval, `${where}.interval`) || 30,
    timeout: secondsOf(timeout, `${where}.timeout`) || 30,
    failures: countOf(retries, `${where}.retries`) || 3,
    initialDelay: 0,
  };
}

const SECONDS: Readonly<Record<string, number>> = { ns: 1e-9, us: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3_600 };

/** Parses a duration such as `1m30s`. An empty value is absent. */
export function secondsOf(value: unknown, where: string): number | undefined {
  const text = textOf(value).trim();
  if (text === '') return undefined;
  const parts = [...text.matchAll(/(\d{1,15}(?:\.\d{1,15})?)(ns|us|ms|s|m|h)/gy)];
  if (text !== '0' && parts.map(([part]) => part).join('') !== text)
    throw new ConfigError(where, value, 'a duration with a unit, such as 10s or 1m30s');
  return parts.reduce((sum, [, amount, unit = 's']) => sum + Number(amount) * (SECONDS[unit] ?? 1), 0);
}
