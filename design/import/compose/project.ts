/** Loads a Compose project: interpolates its files, resolves `extends` and `include`, and merges overrides. */
import { ConfigError } from '../../../sim/index.ts';
import { at, fieldsOf, formatList, isFields, listAt, listOf, textAt, textOf, type Fields } from '../base/data.ts';
import { documentsOf, folderOf, isAbsolute, joinPath, type Files, type SourceDocument } from '../base/sources.ts';
import type { Warn } from '../base/system.ts';
import { merge } from './merge.ts';
import { interpolateAll, parseEnvFile, type Variables } from './variables.ts';
import { longVolume, type ProjectPath } from './volumes.ts';

export interface ComposeOptions {
  /** Without it, references to other files cause warnings. */
  readonly files?: Files | undefined;
  /** The variables of the shell, which take precedence over env files. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** The files to read instead of `.env`. */
  readonly envFiles?: readonly string[] | undefined;
  readonly profiles?: readonly string[] | undefined;
}

/** The merged files. Paths in it include the folder of the file that gave them. */
export interface Project {
  readonly services: Fields;
  readonly configs: Readonly<Record<string, FileSource>>;
  readonly secrets: Readonly<Record<string, FileSource>>;
  /** The documents that `include` has added, at any depth. */
  readonly included: readonly SourceDocument[];
  readonly variable: Variables['get'];
}

/** An entry of the top-level `configs` or `secrets`. An external one has none of these fields. */
export interface FileSource {
  readonly file?: string;
  /** The text of `content`, or the value of the variable that `environment` names if it is set. */
  readonly content?: string;
  readonly environment?: string;
}

/** The folder to which paths are relative, and the variables that apply. */
interface Scope {
  readonly folder: string;
  readonly variable: Variables['get'];
}

const MAX_FILES = 1_000;
const MAX_CHAIN = 100;

export function loadProject(documents: readonly SourceDocument[], options: ComposeOptions, warn: Warn): Project {
  const folder = folderOf(documents[0]?.file ?? '');
  const pwd = options.environment?.['PWD'] ?? folder;
  const loader = new Loader(options.files, warn, pwd);
  const shell = new Map(Object.entries({ ...options.environment, PWD: pwd }));
  const scope = loader.scope(folder, options.envFiles ?? [], (name) => shell.get(name));
  const model = loader.model(documents, scope, []);
  if (loader.unset.size > 0)
    warn(
      `These variables are not set, so they are empty: ${formatList([...loader.unset])}. Set them in .env if they hold addresses.`,
    );
  return {
    services: fieldsOf(model['services']),
    configs: fieldsOf(model['configs']) as Project['configs'],
    secrets: fieldsOf(model['secrets']) as Project['secrets'],
    included: loader.includedDocuments,
    variable: scope.variable,
  };
}

class Loader {
  readonly unset = new Set<string>();
  readonly includedDocuments: SourceDocument[] = [];
  private readonly files: Files | undefined;
  private readonly warn: Warn;
  private readonly parsed = new Map<string, readonly SourceDocument[]>();
  private includes = 0;

  private readonly pwd: string;

  constructor(files: Files | undefined, warn: Warn, pwd: string) {
    this.pwd = pwd;
    this.files = files;
    this.warn = warn;
  }

  scope(folder: string, envFiles: readonly string[], outer: Variables['get']): Scope {
    const values = new Map<string, string>();
    const variable: Variables['get'] = (name) => outer(name) ?? values.get(name);
    for (const path of envFiles.length > 0 ? envFiles : [joinPath(folder, '.env')]) {
      const text = this.files?.read(path);
      if (text === undefined && envFiles.length > 0) throw new ConfigError('env file', path, 'a readable text file');
      for (const [name, value] of parseEnvFile(text ?? '', variable, path)) values.set(name, value);
    }
    return { folder, variable };
  }

  /** Merges documents in order. `trail` holds the files that include them. */
  model(documents: readonly SourceDocument[], scope: Scope, trail: readonly string[]): Fields {
    let model: unknown = {};
    for (const document of documents) {
      const { file, data } = document;
      for (const entry of listOf(this.interpolated(at(data, 'include'), scope, `${file}: include`)))
        model = merge(model, this.included(entry, file, scope, [...trail, joinPath('.', file)]));
      const services = Object.keys(servicesIn(document)).map((name) => [name, this.service(document, name, scope, [])]);
      const sources = (key: string): Fields =>
        Object.fromEntries(
          Object.entries(fieldsOf(this.interpolated(at(data, key), scope, `${file}: ${key}`))).map(([name, one]) => {
            const content = scope.variable(textAt(one, 'environment'));
            const path = at(one, 'file') === undefined ? {} : { file: joinPath(scope.folder, textAt(one, 'file')) };
            return [name, { ...fieldsOf(one), ...path, ...(content !== undefined && { content }) }];
          }),
        );
      model = merge(model, {
        services: Object.fromEntries(services),
        configs: sources('configs'),
        secrets: sources('secrets'),
      });
    }
    return fieldsOf(model);
  }

  private interpolated(value: unknown, { variable }: Scope, where: string): unknown {
    return interpolateAll(value, { get: variable, onUnset: (name) => this.unset.add(name) }, where);
  }

  private included(entry: unknown, file: string, outer: Scope, trail: readonly string[]): Fields {
    const where = `${file}: include`;
    const inFolder = (path: unknown): string => joinPath(outer.folder, textOf(path));
    const written = (isFields(entry) ? listAt(entry, 'path') : [entry]).map(textOf);
    if (written.some((path) => /^(?:\w+:\/\/|git@)/.test(path))) {
      this.warn(`${where}: remote files are not read. Import the output of \`docker compose config\` instead.`);
      return {};
    }
    const paths = written.map(inFolder);
    const repeated = paths.find((path) => trail.includes(path));
    if (repeated !== undefined) throw new ConfigError(where, repeated, 'a file that does not include itself');
    if (++this.includes > MAX_FILES) throw new ConfigError(where, paths[0], 'at most 1,000 included files');
    const directory = at(entry, 'project_directory');
    const folder = directory === undefined ? folderOf(paths[0] ?? '') : inFolder(directory);
    const envFiles = this.files === undefined ? [] : listAt(entry, 'env_file').map(inFolder);
    const documents = paths.flatMap((path) => this.documents(path, where));
    this.includedDocuments.push(...documents);
    return this.model(documents, this.scope(folder, envFiles, outer.variable), trail);
  }

  private documents(path: string, where: string): readonly SourceDocument[] {
    if (this.files === undefined) {
      this.warn(`${where}: ${path} is not read, because only the text of one file was given.`);
      return [];
    }
    if (!this.parsed.has(path)) {
      const text = this.files.read(path);
      if (text === undefined) throw new ConfigError(where, path, 'a readable Compose file');
      this.parsed.set(path, documentsOf({ name: path, text }, this.warn));
    }
    return this.parsed.get(path) ?? [];
  }

  /** Returns a service with the attributes that it inherits. `trail` holds the services that extend it. */
  private service(document: SourceDocument, name: string, scope: Scope, trail: readonly string[]): unknown {
    const where = `${document.file}: services.${name}`;
    const given = servicesIn(document)[name];
    if (given !== null && !isFields(given) && !name.includes(' !'))
      throw new ConfigError(where, given, 'a map, such as { image: nginx }');
    const { extends: parent, ...own } = withPaths(
      fieldsOf(this.interpolated(given, scope, where)),
      scope.folder,
      this.pwd,
    );
    if (parent === undefined || parent === null) return own;
    const base = isFields(parent) ? textAt(parent, 'service') : textOf(parent);
    if (trail.includes(where) || trail.length > MAX_CHAIN)
      throw new ConfigError(`${where}.extends`, base, 'a chain of at most 100 services, without a cycle');
    const path = at(parent, 'file') === undefined ? undefined : joinPath(scope.folder, textAt(parent, 'file'));
    const [source] = path === undefined ? [document] : this.documents(path, `${where}.extends.file`);
    if (source === undefined) return own;
    const known = Object.keys(servicesIn(source));
    if (!known.includes(base))
      throw new ConfigError(`${where}.extends`, base, `a service of ${source.file}: ${formatList(known)}`);
    const inner = path === undefined ? scope : { ...scope, folder: folderOf(path) };
    return merge(merge({}, this.service(source, base, inner, [...trail, where])), own);
  }
}

/** Files of the first Compose format have their services at the top level. */
function servicesIn({ file, data }: SourceDocument): Fields {
  const services = at(data, 'services');
  if (isFields(services)) return services;
  if (services !== undefined) throw new ConfigError(`${file}: services`, services, 'a map from names to services');
  const entries = Object.entries(fieldsOf(data)).filter(([key]) => key !== 'version' && !key.startsWith('x-'));
  const isService = ([, value]: [string, unknown]): boolean =>
    typeof at(value, 'image') === 'string' || at(value, 'build') !== undefined || at(value, 'extends') !== undefined;
  return entries.every(isService) ? Object.fromEntries(entries) : {};
}

/** Rewrites the attributes that hold paths to their long form, relative to `folder`. */
function withPaths(service: Fields, folder: string, pwd: string): Fields {
  const projectPath: ProjectPath = (path) =>
    !isAbsolute(path) || `${path}/`.startsWith(`${pwd}/`) ? joinPath(folder, path) : undefined;
  const rewrite = (key: string, value: unknown): unknown => {
    switch (key.split(' ')[0]) {
      case 'build':
        if (!isFields(value)) return { context: joinPath(folder, textOf(value)) };
        return { ...value, folder, ...('context' in value && { context: joinPath(folder, textAt(value, 'context')) }) };
      case 'env_file':
        return listOf(value).map((one) => ({
          ...fieldsOf(one),
          path: joinPath(folder, isFields(one) ? textAt(one, 'path') : textOf(one)),
        }));
      case 'volumes':
        return listOf(value).map((one) => longVolume(one, projectPath));
      default:
        return value;
    }
  };
  return Object.fromEntries(
    Object.entries(service).map(([key, value]) => [key, value === null ? null : rewrite(key, value)]),
  );
}
