/**
 * Compares the reader of Compose and env files with `docker-compose config`, which needs no engine.
 * `ORRERY_COMPOSE_CASES` sets the number of generated projects, and `ORRERY_PROPERTY_SEED` their seed.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { expect } from '@jest/globals';
import * as fc from 'fast-check';
import { composeFileIn, withOverrides } from '../../cli/compose/files.ts';
import { PROJECT_FILES } from '../../cli/host/project-files.ts';
import { ATTRIBUTES } from '../../compose/settings/attributes.ts';
import { documentsOf } from '../../project/base/sources.ts';
import { parseEnvFile } from '../../project/compose/env-file.ts';
import { portMapping } from '../../project/compose/ports.ts';
import { loadProject } from '../../project/compose/project.ts';
import { environmentOf, readCompose } from '../../project/compose/read-compose.ts';
import { isAccepted } from '../../sim/base/errors.ts';
import { ConfigError } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';
import { composeCase } from './compose-cases.ts';
import { realTest } from './recording.ts';

const CASES = Number(process.env.ORRERY_COMPOSE_CASES ?? 50);
const BATCH = 50;

const binary = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'docker-compose'))
  .find((path) => existsSync(path));
const needs = { 'docker-compose': binary !== undefined };
const scratch = temporaryFolder('compose');

const mapValues = (map, change) =>
  Object.fromEntries(Object.entries(map ?? {}).map(([key, value]) => [key, change(value, key)]));
const sortedSet = (items = []) => [...new Set(items.map((item) => JSON.stringify(item)))].sort();
const withoutNulls = (map) =>
  Object.fromEntries(Object.entries(map ?? {}).filter(([, value]) => value !== null && value !== undefined));

/** Reduces a service of either reader to the values that matter, without the defaults that only one of them writes. */
function summary(service) {
  const { build, healthcheck: check } = service;
  const files = (entries, folder) =>
    sortedSet(entries?.map((one) => [one.source ?? one, resolve(folder, one.target ?? one.source ?? one)]));
  return {
    // The Docker engine rejects a variable without a name.
    environment: withoutNulls({ ...service.environment, '': null }),
    command: service.command ?? null,
    entrypoint: service.entrypoint ?? null,
    ports: sortedSet(service.ports?.map(portMapping)),
    volumes: (service.volumes ?? []).map(({ type, source, target, read_only = false, volume }) => ({
      type,
      source: type === 'bind' ? resolve(source) : source,
      target,
      read_only,
      nocopy: volume?.nocopy ?? false,
      subpath: volume?.subpath,
    })),
    build: build && { context: resolve(build.context), target: build.target, args: withoutNulls(build.args) },
    depends_on: mapValues(service.depends_on, ({ condition, required }) => ({ condition, required })),
    healthcheck: check && {
      test: typeof check.test === 'string' ? ['CMD-SHELL', check.test] : check.test,
      retries: Number(check.retries ?? 0),
      disable: check.disable ?? false,
    },
    aliases: sortedSet(
      Object.entries(service.networks ?? {}).flatMap(([name, one]) =>
        name === 'default' ? [] : [[name, sortedSet(one?.aliases)]],
      ),
    ),
    replicas: Number(service.deploy?.replicas ?? 1),
    tmpfs: service.tmpfs ?? [],
    secrets: files(service.secrets, '/run/secrets'),
    configs: files(service.configs, '/'),
    init: service.init,
    working_dir: service.working_dir,
    restart: service.restart,
  };
}

function byCompose(folder) {
  const env = { HOME: scratch, PWD: folder };
  const { status, stdout, stderr } = spawnSync(binary, ['config', '--format', 'json'], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  if (status !== 0) return { error: stderr.trim().split('\n').at(-1) };
  // The output is a Compose file again, so every $ in it is doubled.
  const { name, services, configs, secrets, volumes } = JSON.parse(stdout.replaceAll('$$', '$'));
  const named = (one) =>
    one.type === 'volume' && one.source ? { ...one, source: volumes[one.source].name.replace(`${name}_`, '') } : one;
  return {
    name,
    services: mapValues(services, (service) => summary({ ...service, volumes: service.volumes?.map(named) })),
    configs: mapValues(configs, ({ file, content }) => withoutNulls({ file, content })),
    secrets: mapValues(secrets, ({ file, environment }) => withoutNulls({ file, environment })),
  };
}

function byOrrery(folder) {
  const notes = [];
  const warn = (note) => notes.push(note);
  const options = { files: PROJECT_FILES };
  try {
    const documents = withOverrides(composeFileIn(folder)).flatMap((name) =>
      documentsOf({ name, text: readFileSync(name, 'utf8') }, warn),
    );
    const project = loadProject(documents, options, warn);
    const services = readCompose(documents, options, warn).workloads.map(({ name }) => {
      const service = project.services[name];
      const resolved = {
        ...service,
        environment: Object.fromEntries(environmentOf(name, service, project, options, warn)),
        volumes: service.volumes?.map((one) => ({ ...one, source: one.source ?? one.host ?? one.name })),
      };
      return [name, summary(resolved)];
    });
    const { configs, secrets } = project;
    return {
      notes,
      name: project.variable('COMPOSE_PROJECT_NAME'),
      services: Object.fromEntries(services),
      configs,
      secrets,
    };
  } catch (error) {
    if (error instanceof ConfigError) return { error: error.message };
    throw error;
  }
}

/** Compose parses `.env` again with its own values set, which can expose a syntax error in an operand that was not used. */
function errorOnRereading(folder) {
  const text = readFileSync(join(folder, '.env'), 'utf8');
  const values = parseEnvFile(text, () => undefined, '.env');
  return isAccepted(() => parseEnvFile(text, (name) => values.get(name), '.env')) ? undefined : 'invalid';
}

/** Returns whether Compose accepts the project. */
function compare(files, index) {
  const folder = join(scratch, `Case.${index}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const real = byCompose(folder);
  const { notes = [], ...ours } = byOrrery(folder);
  try {
    if (real.error === undefined) {
      expect(ours.error).toBeUndefined();
      expect(ours.services).toEqual(real.services);
      // Compose omits the configs and secrets that no service uses.
      expect(ours).toMatchObject(real);
      expect(notes.filter((note) => note.includes('Compose rejects'))).toEqual([]);
    } else {
      // A required variable that is unset is only a note.
      // Orrery does not read the services of an extended file that no service extends.
      if (real.error.includes('required variable') && /services\.(?:root|app)\./.test(real.error)) return false;
      const pattern = real.error.includes('required variable') ? /not set/ : /Compose rejects/;
      expect(ours.error ?? errorOnRereading(folder) ?? notes.find((note) => pattern.test(note))).toBeDefined();
    }
  } catch (error) {
    error.message = `Case ${index}: ${real.error ?? ''}\n${error.message}\n${JSON.stringify(files, null, 2)}`;
    throw error;
  }
  return real.error === undefined;
}

const cases = binary === undefined ? [] : await fc.sample(composeCase, { numRuns: CASES, plugins: [fc.unbiased()] });
for (let first = 0; first < CASES; first += BATCH)
  realTest(`generated projects from number ${first} on are read as Compose reads them`, needs, () => {
    const accepted = cases.slice(first, first + BATCH).filter((files, i) => compare(files, first + i));
    expect(accepted.length).toBeGreaterThan(Math.min(BATCH, CASES - first) / 2);
  });

/** Returns the JSON Schema that the binary embeds. It is indented, so only its last brace starts a line. */
function embeddedSchema() {
  const bytes = readFileSync(binary);
  const id = bytes.indexOf('"$id": "compose_spec.json"');
  return JSON.parse(bytes.toString('utf8', bytes.lastIndexOf('{', id), bytes.indexOf('\n}', id) + 2));
}

function attributesIn(node, path, schema) {
  if (node.$ref)
    return attributesIn(
      node.$ref
        .split('/')
        .slice(1)
        .reduce((inner, key) => inner[key], schema),
      path,
      schema,
    );
  const named = Object.entries(node.patternProperties ?? {}).flatMap(([pattern, inner]) =>
    pattern === '^x-' ? [] : [['*', inner]],
  );
  return [
    ...[node.oneOf, node.anyOf, node.items].flat().flatMap((inner) => (inner ? attributesIn(inner, path, schema) : [])),
    ...[...Object.entries(node.properties ?? {}), ...named].flatMap(([key, inner]) => {
      const below = attributesIn(inner, `${path}${key}.`, schema);
      // The entries of a map such as `environment` are no attributes.
      return key === '*' && below.length === 0 ? [] : [path + key, ...below];
    }),
  ];
}

realTest('the table of attributes has exactly those of the schema', needs, () => {
  const schema = embeddedSchema();
  const isCovered = (path) =>
    [...ATTRIBUTES].some(([above, { kind }]) => kind !== 'effect' && path.startsWith(`${above}.`));
  const expected = new Set(attributesIn(schema, '', schema).filter((path) => !isCovered(path)));
  expect([...ATTRIBUTES.keys()].sort()).toEqual([...expected].sort());
});
