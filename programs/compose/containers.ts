/** Loads the started services of a Compose project. The variables of the shell are never read. */
import { at, fieldsOf, formatList, listAt, textOf, unique } from '../../design/import/base/data.ts';
import { documentsOf, folderOf, type Files } from '../../design/import/base/sources.ts';
import type { ConfigFile, System } from '../../design/import/base/system.ts';
import { keyed } from '../../design/import/compose/merge.ts';
import { loadProject, type ComposeOptions } from '../../design/import/compose/project.ts';
import { environmentOf, linksOf, readCompose } from '../../design/import/compose/read-compose.ts';
import { parseEnvFile } from '../../design/import/compose/variables.ts';
import { ConfigError } from '../../sim/index.ts';
import type { Container, Env } from './model.ts';
import { EnvFiles } from './secrets.ts';

export interface ComposeProject {
  readonly file: string;
  readonly folder: string;
  readonly containers: readonly Container[];
  readonly system: System;
  /** Returns the variables of the `.env` file in a folder, and the names of those that are placeholders for secrets. */
  dotenvIn(folder: string): { readonly env: Env; readonly secrets: readonly string[] };
  /** Returns the remarks on all files that have been read. `used` is the text of the scenario's values. */
  notes(used: string): readonly string[];
}

export function readContainers(
  sources: readonly ConfigFile[],
  options: ComposeOptions & { readonly files: Files },
): ComposeProject {
  const warnings = new Set<string>();
  const warn = (message: string): void => void warnings.add(message);
  const file = sources[0]?.name ?? '';
  const documents = sources.flatMap((source) => documentsOf(source, warn));
  if (documents.length === 0 || documents.some(({ data }) => at(data, 'apiVersion') !== undefined))
    throw new ConfigError('--from', file, 'a Compose file with services. For Kubernetes manifests, use orrery import');
  const envFiles = new EnvFiles(options.files, sources.map(({ text }) => text).join('\n'));
  const safe = { ...options, files: envFiles.files };
  const project = loadProject(documents, safe, warn);
  const system = readCompose(documents, safe, warn);
  const links = Object.values(project.services).flatMap((service) => [...linksOf(service)]);
  const containers = system.workloads.map((workload): Container => {
    const { name } = workload;
    if (!/^[A-Za-z0-9][\w.-]{0,50}$/.test(name))
      throw new ConfigError(
        `${file}: services`,
        name,
        'a name of at most 51 letters, digits, dots, dashes and underscores',
      );
    const service = fieldsOf(project.services[name]);
    const aliases = [
      service['container_name'],
      service['hostname'],
      ...Object.values(keyed(service['networks'])).flatMap((network) => listAt(network, 'aliases')),
      ...links.flatMap(([alias, target]) => (target === name ? alias : [])),
    ].map((alias) => textOf(alias).toLowerCase());
    const env = Object.fromEntries(environmentOf(name, service, project, safe, warn));
    return {
      name,
      service,
      workload,
      env,
      aliases: unique(aliases).filter((one) => one !== '' && one !== name.toLowerCase()),
    };
  });
  return {
    file,
    folder: folderOf(file),
    containers,
    system,
    dotenvIn(folder) {
      const env = parseEnvFile(envFiles.files.read(`${folder}/.env`) ?? '', () => undefined, `${folder}/.env`);
      return { env: Object.fromEntries(env), secrets: [...env.keys()].filter((name) => envFiles.replaced.has(name)) };
    },
    notes(used) {
      const secrets = envFiles.replacedIn(used);
      return [
        ...[...system.inactive].map(([name, reason]) => `${name}: not started (${reason}).`),
        ...warnings,
        ...[...envFiles.examples].map(
          ([path, example]) =>
            `${path} does not exist, so ${example} was read. A program that loads ${path} itself gets none of it.`,
        ),
        ...(secrets.length === 0
          ? []
          : [`The secrets from env files are replaced by placeholders: ${formatList(secrets)}.`]),
      ];
    },
  };
}
