/** Changes the values of an example env file, which are blank or meant for the host, so that they lead to the services. */
import { formatList, groupByEach, unique } from '../../project/base/data.ts';
import type { Draft } from '../draft/draft.ts';
import { isBlank } from '../env/env-examples.ts';
import {
  EXAMPLE_ADDRESS,
  EXAMPLE_CONNECTION,
  FOR_BROWSERS,
  LOCAL_URL,
  MIGRATION_URL,
  POSTGRES,
} from '../guesses/env-files.ts';
import type { Rule } from '../guesses/rule.ts';
import type { Container, Entry, Env } from '../base/model.ts';
import { declares } from '../commands/node-programs.ts';
import { portsOf } from '../base/ports.ts';
import { connectionIn, connectionsOf } from '../servers/postgres-connections.ts';
import { createdBy, migrationsOf } from '../servers/postgres-init.ts';
import { hostsOf } from '../servers/server.ts';

const GENERIC_WORD = /^(?:service|svc|server|base|url|uri|host|endpoint)$/;

/** `ORDER_SERVICE_URL` and `orders-service` both have the word `order`. */
const wordsOf = (name: string): readonly string[] =>
  name
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .map((word) => word.replace(/s$/, ''))
    .filter((word) => word !== '' && !GENERIC_WORD.test(word));

export class ExampleValues {
  private readonly container: Container;
  /** The program's variables, with those of its env files. */
  private readonly env: Env;
  private readonly plan: Draft;
  private readonly changed = new Map<string, Rule>();

  constructor(container: Container, env: Env, plan: Draft) {
    this.container = container;
    this.env = env;
    this.plan = plan;
  }

  /** Returns the value that the program gets. Only one from an example changes. */
  adapt(key: string, value: string): string {
    if (!this.plan.project.envFiles.isExample(key, value) || value.includes('${')) return value;
    const connection = this.connectionValue(key, value);
    const wanted = connection ?? this.addressValue(key, value) ?? value;
    if (wanted !== value) this.changed.set(key, connection === undefined ? EXAMPLE_ADDRESS : EXAMPLE_CONNECTION);
    return wanted;
  }

  report(isShown: (key: string) => boolean): void {
    const keys = [...this.changed.keys()].filter(isShown);
    for (const [rule, names] of groupByEach(keys, (key) => [this.changed.get(key) as Rule]))
      this.plan.guess(
        rule,
        this.container.name,
        `these empty or example values are changed to match the services: ${formatList(names)}.`,
      );
  }

  /** node-pg-migrate reads no variables but DATABASE_URL and those of libpq, which an example often has only in a comment. */
  migrationUrl(command: string, folder: string): Env {
    const { env, plan } = this;
    const hasExample = Object.entries(env).some(([key, value]) => plan.project.envFiles.isExample(key, value));
    const isTool = command.includes('migrat') && declares(folder, 'node-pg-migrate');
    if (!hasExample || !isTool || 'DATABASE_URL' in env || 'PGHOST' in env) return {};
    const database = connectionsOf(env).find((one) => one.database !== undefined)?.database ?? '';
    const url = this.connectionValue('DATABASE_URL', `postgres://localhost/${database}`);
    if (url === undefined) return {};
    plan.guess(MIGRATION_URL, this.container.name, `"${command}" gets DATABASE_URL, which its example lacks.`);
    return { DATABASE_URL: url };
  }

  /** Of several servers, the best evidence is the value's own host, then the program's other variables, then `depends_on`. */
  private serverFor(factory: string, value: string): Entry | undefined {
    const { containers } = this.plan.project;
    const servers = this.plan.entries.filter((one) => one.factory === factory);
    const namedBy = (texts: readonly string[]): readonly Entry[] => {
      const hosts = texts.map((text) => text.replace(/^\w+:\/\/(?:.*@)?|[:/].*/g, ''));
      const named = containers.filter((one) => hostsOf(one).some((host) => hosts.includes(host)));
      return servers.filter(({ name }) => named.some((one) => one.name === name));
    };
    const addresses = Object.entries(this.env).flatMap(([key, text]) => (/HOST|UR[LI]|DSN/.test(key) ? text : []));
    const candidates = [servers, ...[[value], addresses, this.container.workload.waitsFor].map(namedBy)];
    return candidates.find(({ length }) => length === 1)?.[0];
  }

  /** Returns the value with which a connection setting fits its server. */
  private connectionValue(key: string, value: string): string | undefined {
    const isRedis = key.startsWith('REDIS_');
    const field = isRedis ? key.slice('REDIS_'.length) : POSTGRES.exec(key)?.[1];
    if (field === undefined) return undefined;
    const isUrl = /^(?:UR[LI]|DSN|CONNECTION_STRING)$/.test(field);
    const isHost = /^HOST(?:NAME)?$/.test(field);
    const service = this.serverFor(isRedis ? 'redis' : 'postgres', isUrl || isHost ? value : '');
    if (service === undefined) return undefined;
    const { name, options } = service;
    const { user = isRedis ? '' : 'postgres', password, database: main = user } = options as Partial<Env>;
    // A service keeps its own database if the server's init scripts create it.
    const named = isUrl ? connectionIn(value)?.database : value;
    const database = createdBy(migrationsOf(service), 'database', this.plan).find((one) => one === named) ?? main;
    const port = isRedis ? ((options['config'] as Env | undefined)?.['port'] ?? '6379') : '5432';
    if (isHost) return name;
    if (field === 'PORT') return port;
    if (/^PASS(?:WORD)?$/.test(field)) return password ?? (isRedis ? '' : undefined);
    if (isUrl && (isBlank(value) || /^(?:postgres|redis)\w*:\/\//.test(value))) {
      const login = [user, ...(password === undefined ? [] : [password])].map(encodeURIComponent).join(':');
      const path = isRedis ? (/\/\d+$/.exec(value)?.[0] ?? '') : `/${database}${/\?.*/.exec(value)?.[0] ?? ''}`;
      return `${/^\w+(?=:)/.exec(value)?.[0] ?? service.factory}://${login && `${login}@`}${name}:${port}${path}`;
    }
    if (isRedis) return undefined;
    if (/^(?:TYPE|DIALECT)$/.test(field) && isBlank(value)) return 'postgres';
    return /^USER(?:_?NAME)?$/.test(field) ? user : /^(?:NAME|DB|DATABASE)$/.test(field) ? database : undefined;
  }

  /** The variable's name must match too, because the port alone often belongs to a front end. */
  private addressValue(key: string, value: string): string | undefined {
    const [address, scheme, port] = LOCAL_URL.exec(value) ?? [];
    if (address === undefined || FOR_BROWSERS.test(key) || this.plan.onHost.has(this.container.name)) return undefined;
    const servers = this.plan.entries.filter(({ factory }) => factory !== undefined).map(({ name }) => name);
    const [found, other] = unique(
      this.plan.project.containers
        .filter(({ name }) => name !== this.container.name && !servers.includes(name))
        .filter(({ name }) => wordsOf(name).some((word) => wordsOf(key).includes(word)))
        .flatMap((one) => {
          const ports = portsOf(one);
          const match = ports.find(({ published, target }) => [published, target].includes(Number(port)));
          return match === undefined && ports.length > 0 ? [] : `${scheme}${one.name}:${match?.target ?? port}`;
        }),
    );
    return found === undefined || other !== undefined ? undefined : found + value.slice(address.length);
  }
}
