/** Reads a project's settings for Prisma, whose command line cannot run on a simulated machine. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { textAt } from '../../project/base/data.ts';
import { folderOf, joinPath } from '../../project/base/sources.ts';
import { ifReadable, withSlashes } from '../../programs/os/base/host-paths.ts';

const read = (path: string): string => ifReadable(() => readFileSync(path, 'utf8')) ?? '';
const withoutComments = (text: string): string => text.replace(/^[ \t]*\/\/.*/gm, '');

function manifestField(folder: string, path: string): string {
  try {
    return textAt(JSON.parse(read(`${folder}/package.json`)), path);
  } catch {
    return '';
  }
}

/** A setting is a string literal or a `path.join` of literals in the configuration file, or else in package.json. */
export function prismaSetting(folder: string, key: 'schema' | 'path' | 'seed'): string {
  const config = ['ts', 'mts', 'js', 'mjs', 'cjs'].map((type) => read(`${folder}/prisma.config.${type}`)).join('');
  const place = key === 'path' ? String.raw`migrations\s*:\s*\{[^}]*?` : '';
  const pattern = new RegExp(String.raw`${place}\b${key}\s*:\s*((["'\x60]).*?\2|[\w.]+\([^)]*\))`);
  const literals = [...(pattern.exec(withoutComments(config))?.[1] ?? '').matchAll(/(["'`])(.*?)\1/g)];
  return literals.map((match) => match[2]).join('/') || manifestField(folder, `prisma.${key}`);
}

function schemaFolder(folder: string, given?: string): string {
  const usual = ['prisma/schema', 'schema.prisma'].find((path) => existsSync(joinPath(folder, path))) ?? 'prisma';
  const schema = joinPath(folder, given ?? (prismaSetting(folder, 'schema') || usual));
  return schema.endsWith('.prisma') ? folderOf(schema) : schema;
}

/** Before Prisma 6.6, the migrations of a schema folder are beside that folder. */
export function prismaMigrations(folder: string, line: string): string | undefined {
  const schemas = schemaFolder(folder, /--schema[ =](\S+)/.exec(line)?.[1]);
  const configured = prismaSetting(folder, 'path');
  const usual = [schemas, schemas.replace(/\/schema$/, '')].map((one) => joinPath(one, 'migrations'));
  return (configured === '' ? usual : [joinPath(folder, configured)]).find((path) => existsSync(path));
}

function installed(folder: string, name: string): string | undefined {
  const path = joinPath(folder, `node_modules/${name}`);
  const parent = folderOf(folder);
  if (existsSync(path)) return withSlashes(realpathSync(path));
  return parent.length < folder.length ? installed(parent, name) : undefined;
}

export const PRISMA_GENERATE = 'npx prisma generate';
const INSTALLED_VERSION = `$(node -p "require('@prisma/client/package.json').version")`;

const declared = (folder: string, name: string): string =>
  manifestField(folder, `dependencies.${name}`) || manifestField(folder, `devDependencies.${name}`);

function schemaOf(folder: string): string {
  const schemas = schemaFolder(folder);
  const names = (ifReadable(() => readdirSync(schemas)) ?? []).filter((name) => name.endsWith('.prisma'));
  return withoutComments(names.map((name) => read(`${schemas}/${name}`)).join('\n'));
}

/** Returns the block of the schema that generates the client, if the project has one. */
export const prismaGenerator = (folder: string): string | undefined =>
  schemaOf(folder)
    .split('}')
    .find((block) => /provider\s*=\s*"prisma-client(?:-js)?"/.test(block));

/**
 * Returns the commands without which the project's client cannot start. `add` installs a package. Until the client is
 * installed, they follow from package.json.
 */
export function prismaCommands(folder: string, add: string): readonly string[] {
  const client = installed(folder, '@prisma/client');
  const range = declared(folder, '@prisma/client');
  const generator = prismaGenerator(folder);
  if (generator === undefined || (client === undefined && range === '')) return [];
  const output = /\boutput\s*=\s*"(.+?)"/.exec(generator)?.[1];
  const generated =
    output === undefined
      ? client && joinPath(client, '../../.prisma/client/schema.prisma')
      : joinPath(schemaFolder(folder), output);
  const needsAdapter =
    /provider\s*=\s*"postgres/.test(schemaOf(folder)) &&
    !/engineType\s*=\s*"client"/.test(generator) &&
    (client === undefined
      ? /^[~^]?(?:6|5\.22)\b/.test(range) && declared(folder, '@prisma/adapter-pg') === ''
      : existsSync(`${client}/runtime/query_engine_bg.postgresql.js`)) &&
    installed(folder, '@prisma/adapter-pg') === undefined;
  const version = client === undefined ? INSTALLED_VERSION : /^[\w.-]+/.exec(manifestField(client, 'version'))?.[0];
  return [
    ...(needsAdapter ? [`${add} -E @prisma/adapter-pg@${version}`] : []),
    ...(generated !== undefined && existsSync(generated) ? [] : [PRISMA_GENERATE]),
  ];
}
