/**
 * Generates a starting design from a Docker Compose file. The file gives the dependencies and the numbers of instances. Service times, the request
 * rate, the fault and the checks are guesses for the user to edit. The output is YAML text, so this module names component types as a user would.
 */
import { Document } from 'yaml';
import { byName, ConfigError } from '../sim/index.ts';
import { dataOfYaml } from '../models/base/yaml-data.ts';

type TypeName =
  | 'load balancer'
  | 'cache'
  | 'courier'
  | 'event store'
  | 'payment service'
  | 'queue'
  | 'server'
  | 'kv store'
  | 'workers';

/** Maps words in the name of an image to a component type. The first match wins. */
const IMAGES: readonly (readonly [RegExp, TypeName])[] = [
  [/nginx|haproxy|traefik|envoy|caddy|httpd/, 'load balancer'],
  [/eventstore|kurrentdb/, 'event store'],
  [/mailhog|mailpit|maildev|postfix|smtp|mailserver/, 'courier'],
  [/stripe-mock/, 'payment service'],
  [/redis|valkey|memcached|dragonfly|keydb/, 'cache'],
  [/rabbitmq|kafka|redpanda|nats|activemq|elasticmq|localstack|pulsar/, 'queue'],
  [
    /postgres|pgvector|timescale|mysql|mariadb|percona|mongo|cassandra|scylla|cockroach|elasticsearch|opensearch|clickhouse|couch|neo4j|minio|sqlserver|mssql|oracle/,
    'kv store',
  ],
];

interface Service {
  readonly name: string;
  readonly type: TypeName;
  readonly instances: number;
  /** The services that it depends on, in the order of the file. */
  readonly needs: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});
/** Joins the scalars in a value with spaces. Maps are ignored. */
const textOf = (value: unknown): string =>
  Array.isArray(value) ? value.map(textOf).join(' ') : typeof value === 'object' ? '' : String(value ?? '');
const namesIn = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.map((one) => textOf(one).split(':')[0] as string) : Object.keys(fieldsOf(value));

/** Finds dependencies that `depends_on` omits, from addresses such as `postgres://db:5432/shop` in the environment or the command. */
function hostsIn({ environment, command }: Fields, known: readonly string[]): readonly string[] {
  const values = Array.isArray(environment) ? environment : Object.values(fieldsOf(environment));
  const text = textOf([...values, command]);
  const words = new Set(text.split(/[^\w.-]+/).flatMap((word) => [word, word.split('.')[0] as string]));
  return known.filter((name) => words.has(name));
}

function typeOf(name: string, { image }: Fields): TypeName {
  const about = textOf(image).toLowerCase();
  const byImage = IMAGES.find(([word]) => word.test(about));
  if (byImage !== undefined) return byImage[1];
  return /worker|consumer|celery|sidekiq|jobs?\b|cron/.test(name.toLowerCase()) ? 'workers' : 'server';
}

function serviceFrom(name: string, given: unknown, known: readonly string[]): Service {
  const fields = fieldsOf(given);
  const { depends_on: dependsOn, links, deploy, scale } = fields;
  const needs = new Set([...namesIn(dependsOn), ...namesIn(links), ...hostsIn(fields, known)]);
  const instances = Number(textOf(fieldsOf(deploy)['replicas'] ?? scale ?? 1));
  return {
    name,
    type: typeOf(name, fields),
    instances: Number.isSafeInteger(instances) && instances > 1 ? instances : 1,
    needs: known.filter((other) => other !== name && needs.has(other)),
  };
}

/** Finding calls takes time that grows with the square of the number of services. */
const MAX_SERVICES = 1_000;

/**
 * Generates a YAML design from a Docker Compose file, and returns its text.
 *
 * @param file The name of the source in error messages.
 * @throws ConfigError if the source is not valid YAML, or has no services or more than 1,000.
 */
export function designFromCompose(source: string, file = 'compose file'): string {
  const given = fieldsOf(fieldsOf(dataOfYaml(source, file, { allowsUnknownTags: true }))['services']);
  const known = Object.keys(given);
  if (known.length === 0) throw new ConfigError(`${file}: services`, undefined, 'at least one service');
  if (known.length > MAX_SERVICES) throw new ConfigError(`${file}: services`, known.length, 'at most 1,000 services');
  const services = byName<Service>();
  for (const name of known) services[name] = serviceFrom(name, given[name], known);
  return designText(withoutCycles(services));
}

/** Omits each call that would close a cycle, because a design must not have one. */
function withoutCycles(services: Readonly<Record<string, Service>>): readonly Service[] {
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

function designText(services: readonly Service[]): string {
  const of = (kind: TypeName): readonly string[] =>
    services.filter(({ type }) => type === kind).map(({ name }) => name);
  const [caches, queues, stores] = [of('cache'), of('queue'), of('kv store')];
  const called = new Set(services.flatMap(({ needs }) => needs));
  const front =
    services.find(({ name, type }) => type === 'load balancer' && !called.has(name)) ??
    services.find(({ name, type }) => type === 'server' && !called.has(name)) ??
    services.find(({ type }) => type !== 'workers' && type !== 'cache');
  const components: Record<string, unknown> = byName();
  if (front !== undefined) {
    const name =
      ['users', 'clients', 'visitors'].find((one) => services.every((other) => other.name !== one)) ?? 'load';
    const reads = stores.length > 0 ? { reads: '80%' } : {};
    components[name] = {
      type: 'clients',
      rate: '100/s',
      ...reads,
      calls: { [front.name]: { timeout: '1s', retries: 1 } },
    };
  }
  for (const service of services) components[service.name] = componentOf(service, { caches, queues, stores });
  const [target] = [...stores, ...of('server'), ...services.map(({ name }) => name)];
  const design = {
    question: `${target} is down for 10 seconds. How are users affected?`,
    duration: '40s',
    components,
    faults: [{ crash: target, at: '10s', for: '10s' }],
    checks: {
      latency: 'p99 <= 500ms',
      recovery: 'within 5s',
      ...(stores.length > 0 ? { writes: 'never lost' } : {}),
    },
  };
  const document = new Document(design);
  document.commentBefore =
    ' Generated from a Compose file, which gave the components and their calls.\n Rates, service times, the fault and the checks are guesses: edit them.';
  return document.toString({ lineWidth: 100, flowCollectionPadding: true });
}

interface Kinds {
  readonly caches: readonly string[];
  readonly queues: readonly string[];
  readonly stores: readonly string[];
}

function componentOf({ type, instances, needs }: Service, { caches, queues, stores }: Kinds): Fields {
  const [cache] = needs.filter((name) => caches.includes(name));
  const several = instances > 1 ? { instances } : {};
  const callees = needs.filter((name) => !caches.includes(name) && (type !== 'workers' || !queues.includes(name)));
  const isCached = (name: string): boolean => cache !== undefined && stores.includes(name);
  const calls = callees.some(isCached)
    ? Object.fromEntries(callees.map((name) => [name, isCached(name) ? { cache } : {}]))
    : callees.length === 1
      ? callees[0]
      : callees;
  const called = callees.length === 0 ? {} : { calls };
  switch (type) {
    case 'kv store':
      return { type, 'service time': 'exponential 3ms', cores: 4 };
    case 'cache':
      return { type, ttl: '60s' };
    case 'queue':
    case 'event store':
    case 'courier':
      return { type };
    case 'payment service':
      return { type, 'service time': 'lognormal median 250ms p99 2s' };
    case 'workers': {
      const [queue] = needs.filter((name) => queues.includes(name));
      return { type, ...several, ...(queue === undefined ? {} : { queue }), 'service time': '20ms', ...called };
    }
    case 'load balancer':
      return callees.length === 0 ? { type: 'server' } : { type, ...several, ...called };
    case 'server':
      return { type, ...several, cores: 2, 'service time': 'exponential 5ms', ...called };
  }
}
