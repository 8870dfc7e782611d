/**
 * A first design out of a docker-compose file. Such a file says who needs whom and how many copies there are; how long work takes, how much is
 * asked and what is promised it does not say: those are guesses, and stand there to be changed.
 */
import { Document } from 'yaml';
import { ConfigError, byName } from '../sim/index.ts';
import { dataOfYaml } from '../models/base/yaml-data.ts';

type Kind = 'balancer' | 'cache' | 'courier' | 'event store' | 'payments' | 'queue' | 'server' | 'store' | 'workers';

/** What an image is, by a word in its name. The first that fits. */
const IMAGES: readonly (readonly [RegExp, Kind])[] = [
  [/nginx|haproxy|traefik|envoy|caddy|httpd/, 'balancer'],
  [/eventstore|kurrentdb/, 'event store'],
  [/mailhog|mailpit|maildev|postfix|smtp|mailserver/, 'courier'],
  [/stripe-mock/, 'payments'],
  [/redis|valkey|memcached|dragonfly|keydb/, 'cache'],
  [/rabbitmq|kafka|redpanda|nats|activemq|elasticmq|localstack|pulsar/, 'queue'],
  [
    /postgres|pgvector|timescale|mysql|mariadb|percona|mongo|cassandra|scylla|cockroach|elasticsearch|opensearch|clickhouse|couch|neo4j|minio|sqlserver|mssql|oracle/,
    'store',
  ],
];

interface Service {
  readonly name: string;
  readonly is: Kind;
  readonly copies: number;
  /** Services that it needs, in the order of the file. */
  readonly needs: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});
/** The scalars in a value, joined by spaces. A map has none. */
const textOf = (value: unknown): string =>
  Array.isArray(value) ? value.map(textOf).join(' ') : typeof value === 'object' ? '' : String(value ?? '');
const namesIn = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.map((one) => textOf(one).split(':')[0] as string) : Object.keys(fieldsOf(value));

/** Addresses in the environment tell of connections that `depends_on` leaves out: `postgres://db:5432/shop`. */
function hostsIn({ environment, command }: Fields, known: readonly string[]): readonly string[] {
  const values = Array.isArray(environment) ? environment : Object.values(fieldsOf(environment));
  const text = textOf([...values, command]);
  const words = new Set(text.split(/[^\w.-]+/).flatMap((word) => [word, word.split('.')[0] as string]));
  return known.filter((name) => words.has(name));
}

function kindOf(name: string, { image }: Fields): Kind {
  const about = textOf(image).toLowerCase();
  const byImage = IMAGES.find(([word]) => word.test(about));
  if (byImage !== undefined) return byImage[1];
  return /worker|consumer|celery|sidekiq|jobs?\b|cron/.test(name.toLowerCase()) ? 'workers' : 'server';
}

function serviceFrom(name: string, given: unknown, known: readonly string[]): Service {
  const fields = fieldsOf(given);
  const { depends_on: dependsOn, links, deploy, scale } = fields;
  const needs = new Set([...namesIn(dependsOn), ...namesIn(links), ...hostsIn(fields, known)]);
  const copies = Number(textOf(fieldsOf(deploy)['replicas'] ?? scale ?? 1));
  return {
    name,
    is: kindOf(name, fields),
    copies: Number.isSafeInteger(copies) && copies > 1 ? copies : 1,
    needs: known.filter((other) => other !== name && needs.has(other)),
  };
}

/** Finding calls takes time that grows with the square of the number of services. */
const MAX_SERVICES = 1_000;

/** The design as the text of a document. `file` names the source in errors. Throws ConfigError. */
export function designFromCompose(source: string, file = 'compose file'): string {
  const given = fieldsOf(fieldsOf(dataOfYaml(source, file, { allowsUnknownTags: true }))['services']);
  const known = Object.keys(given);
  if (known.length === 0) throw new ConfigError(`${file}: services`, undefined, 'at least one service');
  if (known.length > MAX_SERVICES) throw new ConfigError(`${file}: services`, known.length, 'at most 1,000 services');
  const services = byName<Service>();
  for (const name of known) services[name] = serviceFrom(name, given[name], known);
  return documentText(withoutRings(services));
}

/** A design has no ring of calls: the one that closes it is left out. */
function withoutRings(services: Readonly<Record<string, Service>>): readonly Service[] {
  const calls = new Map<string, readonly string[]>();
  const reaches = (from: string, to: string, passed: Set<string>): boolean => {
    if (from === to) return true;
    if (passed.has(from)) return false;
    passed.add(from);
    return (calls.get(from) ?? []).some((next) => reaches(next, to, passed));
  };
  return Object.values(services).map((service) => {
    const needs = service.needs.filter((name) => !reaches(name, service.name, new Set()));
    calls.set(service.name, needs);
    return { ...service, needs };
  });
}

function documentText(services: readonly Service[]): string {
  const of = (kind: Kind): readonly string[] => services.filter(({ is }) => is === kind).map(({ name }) => name);
  const [caches, queues, stores] = [of('cache'), of('queue'), of('store')];
  const called = new Set(services.flatMap(({ needs }) => needs));
  const front =
    services.find(({ name, is }) => is === 'balancer' && !called.has(name)) ??
    services.find(({ name, is }) => is === 'server' && !called.has(name)) ??
    services.find(({ is }) => is !== 'workers' && is !== 'cache');
  const parts: Record<string, unknown> = byName();
  if (front !== undefined) {
    const name =
      ['users', 'clients', 'visitors'].find((one) => services.every((other) => other.name !== one)) ?? 'load';
    const reads = stores.length > 0 ? { reads: '80%' } : {};
    parts[name] = { is: 'clients', rate: '100/s', ...reads, calls: { [front.name]: { timeout: '1s', retries: 1 } } };
  }
  for (const service of services) parts[service.name] = partOf(service, { caches, queues, stores });
  const [target] = [...stores, ...of('server'), ...services.map(({ name }) => name)];
  const design = {
    question: `${target} dies for 10 seconds. What do users see?`,
    run: '40s',
    parts,
    faults: [{ crash: target, at: '10s', for: '10s' }],
    promises: {
      latency: '99% within 500ms',
      recovery: 'within 5s',
      ...(stores.length > 0 ? { writes: 'never lost' } : {}),
    },
  };
  const document = new Document(design);
  document.commentBefore =
    ' Out of a compose file: who calls whom is from there. Rates, work, the fault and the promises are guesses: change them.';
  return document.toString({ lineWidth: 100, flowCollectionPadding: true });
}

interface Kinds {
  readonly caches: readonly string[];
  readonly queues: readonly string[];
  readonly stores: readonly string[];
}

function partOf({ is, copies, needs }: Service, { caches, queues, stores }: Kinds): Fields {
  const [cache] = needs.filter((name) => caches.includes(name));
  const several = copies > 1 ? { copies } : {};
  const callees = needs.filter((name) => !caches.includes(name) && (is !== 'workers' || !queues.includes(name)));
  const isCached = (name: string): boolean => cache !== undefined && stores.includes(name);
  const calls = callees.some(isCached)
    ? Object.fromEntries(callees.map((name) => [name, isCached(name) ? { 'cached in': cache } : {}]))
    : callees.length === 1
      ? callees[0]
      : callees;
  const called = callees.length === 0 ? {} : { calls };
  switch (is) {
    case 'store':
      return { is, work: 'exponential 3ms', cores: 4 };
    case 'cache':
      return { is, expires: '60s' };
    case 'queue':
    case 'event store':
    case 'courier':
      return { is };
    case 'payments':
      return { is, work: 'lognormal median 250ms p99 2s' };
    case 'workers': {
      const [queue] = needs.filter((name) => queues.includes(name));
      return { is, ...several, ...(queue === undefined ? {} : { 'takes from': queue }), work: '20ms', ...called };
    }
    case 'balancer':
      return callees.length === 0 ? { is: 'server' } : { is, ...several, ...called };
    case 'server':
      return { is, ...several, cores: 2, work: 'exponential 5ms', ...called };
  }
}
