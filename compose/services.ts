/** Maps the containers of known images to simulated services, and applies the setup containers to them. */
import { posix } from 'node:path';
import { formatList, listAt, unique } from '../design/import/base/data.ts';
import { anyWord, dashed, productOfImage } from '../design/import/base/products.ts';
import { joinPath, type Files } from '../design/import/base/sources.ts';
import { wordsOf } from '../programs/node/project/shell.ts';
import { configProblem } from '../services/redis/core/config.ts';
import { filesIn, type Image } from './image.ts';
import type { Container, Entry, Environment } from './model.ts';
import { portsOf } from './ports.ts';
import { configuredQueues, withQueues } from './queues.ts';
import { commandsOf, optionIn, resourcesOf, validNames, type Resources } from './setup-commands.ts';
import { pathFrom } from '../programs/os/base/host-paths.ts';

/** The content of every file under /run/secrets. The real files are never read. */
export const SECRET_FILE_TEXT = 'secret';

type Options = Entry['options'];
type Commands = readonly (readonly string[])[];

interface Server {
  readonly container: Container;
  readonly image: Image;
  readonly commands: Commands;
  readonly around: Environment;
  /** Returns the first of these variables that is set, directly or as a file. */
  variable(...names: readonly string[]): string | undefined;
  note(text: string): void;
}

/** LocalStack's documentation and its queue URLs use these names and their subdomains. */
const LOCALSTACK_HOSTS = ['localhost.localstack.cloud', 's3.localhost.localstack.cloud'];

/** The table of products says that an image is a database or a broker, and these patterns say which one. */
const FACTORIES: readonly (readonly [name: string, image: RegExp, options: (server: Server) => Options])[] = [
  ['postgres', anyWord('postgres(?:ql)? postgis pgvector pgautoupgrade timescale(?:db)? spilo'), postgresOptions],
  ['redis', anyWord('redis(?:mod)? valkey dragonfly(?:db)? keydb'), redisOptions],
  ['s3', anyWord('minio'), s3Options],
  ['sqs', anyWord('elasticmq'), sqsOptions],
  [
    'aws',
    anyWord('localstack'),
    (server) => ({ ...s3Options(server), ...sqsOptions(server), hosts: LOCALSTACK_HOSTS }),
  ],
  ['kafka', anyWord('kafka redpanda cp-server confluent-local'), kafkaOptions],
];

const MAIL_IMAGE = anyWord('greenmail papercut mailcrab mailslurper');
const MAIL_COMMAND = /^(?:\S*sh -c |npx )?(?:\S*\/)?(?:maildev|mailcatcher|mailhog|mailpit)(?: |$)/i;
/** The SMTP ports of Inbucket and GreenMail. `smtp()` has those of the other images by default. */
const MAIL_PORTS = [2500, 3025];

const CLIENT = /^(?:psql|pg_dump|pg_restore|createdb|redis-cli|mc|aws|awslocal|rpk|kafka-(?:topics|console)[\w.-]*)$/;
const SERVER = /^(?:postgres|(?:redis|valkey)-server|minio|server|redpanda|run(?:\.sh)?|kafka-server-start.*)$/;

const toolOf = (words: readonly string[]): string => posix.basename(words[0] ?? '');
const nonEmpty = <T>(list: readonly T[]): readonly T[] | undefined => (list.length > 0 ? list : undefined);

export function serviceOf(container: Container, image: Image, around: Environment): Entry | undefined {
  const title = dashed((image.base.split('@')[0] ?? '').split('/').at(-1)?.split(':')[0] ?? '');
  // Some projects build their own image, which installs one of these servers.
  if (
    productOfImage(image.base) === 'mail' ||
    MAIL_IMAGE.test(dashed(image.base)) ||
    MAIL_COMMAND.test(image.words.join(' '))
  ) {
    const port = nonEmpty(
      portsOf(container)
        .map(({ target }) => target)
        .filter((one) => MAIL_PORTS.includes(one)),
    );
    return { name: container.name, factory: 'smtp', options: { port } };
  }
  const [factory, , optionsOf] = FACTORIES.find(([, pattern]) => pattern.test(title)) ?? [];
  const role = /^(?:redismod|cp-server|confluent-local)$/.test(title) ? 'broker' : productOfImage(image.base);
  if (factory === undefined || optionsOf === undefined || !/^(?:sql|redis|kv|broker)$/.test(role ?? ''))
    return undefined;
  const commands = commandsOf(container, image, around.files);
  const hasOwnCommand =
    image.words.length > 0 && !commands.some((words) => SERVER.test(toolOf(words)) || words.includes('start'));
  if (hasOwnCommand && commands.some((words) => CLIENT.test(toolOf(words))) && portsOf(container).length === 0)
    return undefined;
  if (/sentinel/.test(`${title} ${image.words.join(' ')}`)) return undefined;
  const note = (text: string): void => around.note(container.name, text);
  const variable = (...names: readonly string[]): string | undefined =>
    names.map((name) => image.env[name] || (image.env[`${name}_FILE`] ? SECRET_FILE_TEXT : '')).find(Boolean);
  if (container.workload.runtime.instances > 1) note('only one of its replicas is simulated.');
  noteUnread(resourcesOf(commands), note);
  const options = optionsOf({ container, image, commands, around, variable, note });
  return options['isLeftOut'] === true ? undefined : { name: container.name, factory, options };
}

function noteUnread({ unread }: Resources, note: Server['note']): void {
  for (const line of unread) note(`a name or an attribute in "${line}" could not be read. Add it to the options.`);
}

/** The settings that change the results of queries. Others tune a real server or name its files. */
const BEHAVIOUR = /^(?:(?:statement|lock|deadlock|idle_\w+)_timeout|default_transaction_\w+|search_path|timezone)$/i;

function postgresOptions({ image, around, variable, note }: Server): Options {
  const user = variable('POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER', 'POSTGRES_USERNAME');
  const database = variable('POSTGRES_DB', 'POSTGRESQL_DATABASE', 'POSTGRES_DATABASE');
  const isTrusted = variable('POSTGRES_HOST_AUTH_METHOD') === 'trust';
  const scripts = filesIn(image, '/docker-entrypoint-initdb.d', around.files).map((path) =>
    pathFrom(around.folder, path),
  );
  const others = scripts.filter((path) => /\.(?:sh|sql\.\w+)$/.test(path));
  if (others.length > 0) note(`these init scripts are not run, because they are not SQL: ${formatList(others)}.`);
  const shell = others.map((path) => around.files.read(joinPath(around.folder, path))).join('\n');
  const expanded = shell.replaceAll(/\$\{?(\w+)\}?/g, (whole, name: string) => image.env[name] ?? whole);
  const created = /\bcreate database [\\"]*(?![\w-]*test)([\w-]+)/i.exec(expanded)?.[1];
  const extension = /postgis|pgvector|timescale/.exec(image.base)?.[0];
  if (extension !== undefined) note(`the extension of the ${extension} image must be installed in your PostgreSQL.`);
  const words = image.words.flatMap((word) => (/\s-c\s/.test(word) ? wordsOf(word) : word));
  const settings = words.flatMap((word, i) => {
    const [, name, value] = (words[i - 1] === '-c' ? /^([\w.]+)=(.*)/ : /^--([\w.-]+)=(.*)/).exec(word) ?? [];
    return name === undefined ? [] : [[name.replaceAll('-', '_'), value] as const];
  });
  const given = new Map(settings);
  const ignored = [...given.keys()].filter((name) => !/^(?:max_connections|port)$/.test(name) && !BEHAVIOUR.test(name));
  if (ignored.length > 0) note(`these settings are not applied: ${formatList(ignored)}.`);
  const port = given.get('port') ?? optionIn(words, '-p') ?? variable('PGPORT', 'POSTGRESQL_PORT_NUMBER') ?? '5432';
  if (port !== '5432') note(`it listens on port 5432 instead of ${port}. Only the addresses in variables are changed.`);
  const applied = settings.filter(([name]) => BEHAVIOUR.test(name));
  return {
    user,
    database: (database ?? user ?? 'postgres') === 'postgres' ? (created ?? database) : database,
    password: isTrusted ? undefined : variable('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'),
    maxConnections: Number(given.get('max_connections') ?? optionIn(words, '-N')) || undefined,
    settings: nonEmpty(applied) && Object.fromEntries(applied),
    migrations: nonEmpty(scripts.filter((path) => path.endsWith('.sql'))),
  };
}

/** Returns the directives of the configuration file, followed by those of the command line. */
function redisDirectives({ image, commands, around, variable }: Server): ReadonlyMap<string, string> {
  const line = commands.findLast((words) => /-server$|^-/.test(words[0] ?? '')) ?? [];
  const words = [...line, ...wordsOf(variable('REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS') ?? '')];
  const file = image.sourcesOf(posix.resolve(image.workdir, words.find((word) => word.endsWith('.conf')) ?? '/none'));
  const text = file.map((path) => around.files.read(path)).find(Boolean) ?? '';
  const directives = text.split(/\r?\n/).flatMap((one) => (/^\s*(?:#|$)/.test(one) ? [] : [wordsOf(one)]));
  let current: string[] = [];
  for (const word of words) {
    if (word.startsWith('--')) directives.push((current = word.slice(2).split(/[= ]/)));
    else current.push(word);
  }
  return new Map(
    directives.map(([name = '', ...values]) => [name.toLowerCase(), values.join(' ').replace(/^""$/, '')]),
  );
}

/** The directives that become options of their own, or that have no meaning in a simulation. */
const OWN_SETTINGS =
  /^(?:appendonly|appendfsync|save|requirepass|maxmemory|maxmemory-policy|loglevel|bind|dir|protected-mode)$/;

function redisOptions(server: Server): Options {
  const { image, variable, note } = server;
  const given = redisDirectives(server);
  if (
    given.has('replicaof') ||
    given.has('slaveof') ||
    /^(?:slave|replica)$/.test(variable('REDIS_REPLICATION_MODE') ?? '')
  ) {
    note('it is a replica. Give its primary the option replicas.');
    return { isLeftOut: true };
  }
  const isBitnami = image.base.includes('bitnami');
  const hasLog =
    given.get('appendonly') ?? (isBitnami ? (variable('REDIS_AOF_ENABLED', 'VALKEY_AOF_ENABLED') ?? 'yes') : 'no');
  const log = given.get('appendfsync') === 'always' ? 'aof-always' : 'aof-everysec';
  if (/stack|redismod/.test(image.base)) note('Redis modules are not simulated.');
  const port = variable('REDIS_PORT_NUMBER');
  const others = [...(isBitnami && port !== undefined ? [['port', port] as const] : []), ...given].filter(
    ([name]) => !OWN_SETTINGS.test(name),
  );
  const ignored = others.filter(([name, value]) => configProblem(name, value) !== undefined);
  if (ignored.length > 0) note(`these settings are not applied: ${formatList(ignored.map(([name]) => name))}.`);
  const config = others.filter((setting) => !ignored.includes(setting));
  return {
    password: given.get('requirepass') || (isBitnami ? variable('REDIS_PASSWORD', 'VALKEY_PASSWORD') : undefined),
    persistence: hasLog === 'yes' ? log : given.get('save') === '' ? 'none' : undefined,
    maxMemory: given.get('maxmemory'),
    evictionPolicy: given.get('maxmemory-policy'),
    config: nonEmpty(config) && Object.fromEntries(config),
  };
}

function s3Options({ container, image, commands, variable }: Server): Options {
  const listed = (variable('MINIO_DEFAULT_BUCKETS') ?? '').split(/[,; ]/).map((one) => one.split(':')[0]);
  const folders = commands
    .filter((words) => words[0] === 'mkdir')
    .flatMap((words) => words.map((word) => /^\/(?:data|export)\/([^/]+)/.exec(word)?.[1]));
  const address =
    optionIn(commands.flat(), '--address') ??
    variable('MINIO_API_PORT_NUMBER', 'MINIO_ADDRESS', 'GATEWAY_LISTEN', 'EDGE_PORT');
  const port = Number(address?.split(':').at(-1));
  return {
    buckets: nonEmpty(validNames([...listed, ...folders, ...resourcesOf(commands).buckets])),
    ports: port > 0 && port !== 9000 && port !== 4566 ? [port] : undefined,
    hosts: nonEmpty(container.aliases.filter((alias) => alias === image.env['MINIO_DOMAIN'])),
  };
}

function sqsOptions({ container, commands, around, note }: Server): Options {
  if (
    commands.some(
      (words) =>
        /^aws(?:local)?$/.test(toolOf(words)) && !words.some((word) => /^(?:s3|s3api|sqs|configure)$/.test(word)),
    )
  )
    note('only S3 and SQS are simulated.');
  const configured = configTexts(container, around.files).map(configuredQueues);
  return { queues: [...configured, resourcesOf(commands).queues].reduce<unknown>(withQueues, undefined) };
}

const configTexts = ({ service }: Container, files: Files): readonly string[] =>
  listAt(service, 'volumes').flatMap((volume) => {
    const { source = '' } = volume as { source?: string };
    return source.endsWith('.conf') ? (files.read(source) ?? []) : [];
  });

function kafkaOptions({ container, commands, variable, note }: Server): Options {
  const advertised =
    variable('KAFKA_ADVERTISED_LISTENERS', 'KAFKA_CFG_ADVERTISED_LISTENERS') ??
    optionIn(
      commands.flat().flatMap((word) => word.split(' ')),
      '--advertise-kafka-addr',
    ) ??
    '';
  const own = [container.name, ...container.aliases];
  const ports = [...advertised.matchAll(/([\w.-]+):(\d+)/g)].flatMap(([, host = '', port]) =>
    own.includes(host) ? Number(port) : [],
  );
  if (variable('KAFKA_PROCESS_ROLES', 'KAFKA_CFG_PROCESS_ROLES') === 'controller') return { isLeftOut: true };
  const setting = (name: string): string | undefined => variable(`KAFKA_${name}`, `KAFKA_CFG_${name}`);
  if (/SASL|SSL/.test(advertised)) note('SASL and TLS are not simulated.');
  const listed = (variable('KAFKA_CREATE_TOPICS') ?? '').split(',').map((one) => one.trim().split(':'));
  const topics = listed.flatMap(([name = '', partitions]) =>
    name === '' ? [] : { name, partitions: Number(partitions) || undefined },
  );
  return {
    port: ports[0] === 9092 ? undefined : ports[0],
    partitions: Number(setting('NUM_PARTITIONS')) || undefined,
    autoCreateTopics: setting('AUTO_CREATE_TOPICS_ENABLE') === 'false' ? false : undefined,
    topics: topicsOption([...topics, ...resourcesOf(commands).topics]),
  };
}

const topicsOption = (topics: Resources['topics']): object | undefined =>
  nonEmpty(topics) && Object.fromEntries(topics.map(({ name, partitions }) => [name, { partitions }]));

/** The images whose SQL files can be applied directly, and the files that they would not apply. */
const MIGRATION_TOOL = /(?:^|\/)(?:migrate|flyway|dbmate)(?:[:@]|$)/;
const UNDO = /\.down\.sql$|\/U\d[^/]*$/;

export type Setup = { readonly migrations: readonly string[] } | { readonly image: Image; readonly commands: Commands };

function migrationsOf(setup: Setup, around: Environment): readonly string[] {
  // `postgres()` follows drizzle's journal, and records the migrations as drizzle does.
  const hasJournal = (path: string): boolean => around.files.read(`${path}/meta/_journal.json`) !== undefined;
  const found =
    'migrations' in setup
      ? setup.migrations.flatMap((path) => (path.endsWith('.sql') ? path : around.files.list(path)))
      : sqlFilesOf(setup, around.files);
  return found
    .filter((path) => path.endsWith('.sql') && !UNDO.test(path))
    .map((path) => (hasJournal(posix.dirname(path)) ? posix.dirname(path) : path))
    .map((path) => pathFrom(around.folder, path));
}

/** Adds a set-up step that applies SQL files to the first database of `services`. Returns whether there was any. */
export function addSqlStep(
  container: Container,
  setup: Setup,
  services: readonly Entry[],
  around: Environment & { readonly setup: Entry[] },
): boolean {
  const [sql, target] = [unique(migrationsOf(setup, around)), services.find(({ factory }) => factory === 'postgres')];
  if (sql.length === 0 || target === undefined) return false;
  target.options['database'] ??= databaseIn(container, target.name);
  around.setup.push({ name: target.name, options: { service: target.name, sql } });
  return true;
}

/** Adds what a one-shot container creates to the first of `services` that can hold it. Returns whether there was any. */
export function addSetup(container: Container, setup: Setup, services: readonly Entry[], around: Environment): boolean {
  const resources = resourcesOf('commands' in setup ? setup.commands : []);
  const { buckets, queues, topics } = resources;
  noteUnread(resources, (text) => around.note(container.name, text));
  const migrations = migrationsOf(setup, around);
  const add = (key: string, factories: RegExp, added: object | undefined): boolean => {
    const target = services.find(({ factory = '' }) => factories.test(factory));
    if (added === undefined || target === undefined) return false;
    const before = target.options[key] as object | undefined;
    if (key === 'migrations') target.options['database'] ??= databaseIn(container, target.name);
    if (key === 'queues') target.options[key] = withQueues(before, queues);
    else
      target.options[key] = Array.isArray(added)
        ? unique([...((before ?? []) as string[]), ...(added as string[])])
        : { ...before, ...added };
    around.note(container.name, `its ${key} are options of ${target.name}.`);
    return true;
  };
  return [
    add('migrations', /^postgres$/, nonEmpty(migrations)),
    add('buckets', /^(?:s3|aws)$/, nonEmpty(buckets)),
    add('queues', /^(?:sqs|aws)$/, nonEmpty(Object.keys(queues))),
    add('topics', /^kafka$/, topicsOption(topics)),
  ].includes(true);
}

/** Prisma and dbmate create the database of their URL, so the server's own variables need not name it. */
function databaseIn({ env }: Container, host: string): string | undefined {
  const [, at, database] = /@([\w.-]+)(?::\d+)?\/([\w-]+)/.exec(env['DATABASE_URL'] ?? '') ?? [];
  return at === host ? database : undefined;
}

function sqlFilesOf({ image, commands }: { image: Image; commands: Commands }, files: Files): readonly string[] {
  if (MIGRATION_TOOL.test(image.base)) {
    const version = (path: string): string =>
      posix
        .basename(path)
        .replace(/^R__/, 'Z')
        .replaceAll(/\d+/g, (digits) => digits.padStart(20, '0'));
    return image.copies.flatMap(({ source }) => files.list(source)).sort((a, b) => (version(a) < version(b) ? -1 : 1));
  }
  const named = commands.flatMap((words) =>
    toolOf(words) === 'psql' ? words.map((word) => word.replace(/^--file=/, '')) : [],
  );
  return named.flatMap(
    (word) => image.sourcesOf(posix.resolve(image.workdir, word)).find((path) => files.read(path) !== undefined) ?? [],
  );
}
