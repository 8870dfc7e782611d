/** Generates the importer's mappings. Each row imports a small project with and without one setting, and shows the difference. */
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { importDesign } from '../../design/import/index.ts';

type Fields = Readonly<Record<string, unknown>>;
type Components = Readonly<Record<string, Fields>>;

interface Section {
  readonly title: string;
  /** The component whose fields the table shows. */
  readonly component: string;
  readonly context: string;
  /** Returns the documents of a project that has this setting. */
  readonly project: (setting: Fields) => readonly Fields[];
  /** Each is one line of YAML. */
  readonly settings: readonly string[];
}

const IMAGES = `postgres mysql mariadb cockroachdb/cockroach mongo elasticsearch clickhouse minio/minio cassandra
  scylladb/scylla etcd redis valkey/valkey memcached rabbitmq apache/kafka nats eventstore/eventstore mailhog/mailhog
  stripe/stripe-mock pgbouncer example/unknown prom/prometheus grafana/k6 adminer zookeeper`.split(/\s+/);

const API = { image: 'example/api', ports: ['80:80'] };

function deployment(container: Fields, pod: Fields = {}, spec: Fields = {}): Fields {
  const containers = [{ name: 'api', image: API.image, ...container }];
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'api' },
    spec: { ...spec, template: { spec: { containers, ...pod } } },
  };
}

const SECTIONS: readonly Section[] = [
  {
    title: 'Compose services',
    component: 'api',
    context:
      'The setting belongs to `api`, which has `scale: 2`. The services `web` and `api` publish ports, and `web` uses the PostgreSQL service `db`.',
    project: (setting) => [
      {
        services: {
          api: { ...API, scale: 2, ...setting },
          web: { image: 'example/web', ports: ['8080:80'], environment: { DB_HOST: 'db' } },
          db: { image: 'postgres' },
        },
      },
    ],
    settings: [
      'scale: 3',
      'deploy: { replicas: 3 }',
      'cpus: 4',
      'deploy: { resources: { limits: { cpus: 0.5 } } }',
      'mem_limit: 512m',
      'deploy: { resources: { limits: { memory: 1g } } }',
      'healthcheck: { test: ./check, interval: 5s, timeout: 2s, retries: 4 }',
      'stop_grace_period: 20s',
      'environment: { DATABASE_URL: postgres://db/shop }',
      'command: serve --db-host db',
      'depends_on: [db]',
      'profiles: [debug]',
    ],
  },
  {
    title: 'Workers',
    component: 'worker',
    context: 'The setting belongs to the Compose service `worker`, which shares a RabbitMQ service with `api`.',
    project: (setting) => [
      {
        services: {
          api: { ...API, depends_on: ['jobs'] },
          worker: { image: 'example/worker', depends_on: ['jobs'], ...setting },
          jobs: { image: 'rabbitmq' },
        },
      },
    ],
    settings: [
      'command: celery worker --concurrency 16',
      'command: celery worker --autoscale=12,3',
      'command: sidekiq -c 7',
      'environment: { WORKER_CONCURRENCY: 9 }',
    ],
  },
  {
    title: 'Databases',
    component: 'db',
    context: 'The setting belongs to the PostgreSQL service `db`, which `api` calls.',
    project: (setting) => [
      { services: { api: { ...API, depends_on: ['db'] }, db: { image: 'postgres', ...setting } } },
    ],
    settings: ['command: postgres -c max_connections=200', 'deploy: { replicas: 3 }'],
  },
  {
    title: 'Kubernetes workloads',
    component: 'api',
    context: 'The setting is in the `spec` of the Deployment `api`.',
    project: (setting) => [deployment({}, {}, setting)],
    settings: ['replicas: 3'],
  },
  {
    title: 'Kubernetes pods',
    component: 'api',
    context: 'The setting is in the `spec` of its pod template.',
    project: (setting) => [deployment({}, setting)],
    settings: ['terminationGracePeriodSeconds: 60'],
  },
  {
    title: 'Kubernetes containers',
    component: 'api',
    context: 'The setting belongs to its main container.',
    project: (setting) => [deployment(setting)],
    settings: [
      'resources: { limits: { cpu: 4 } }',
      'resources: { limits: { cpu: 500m } }',
      'resources: { limits: { memory: 512Mi } }',
      'readinessProbe: { periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 4 }',
      'livenessProbe: { initialDelaySeconds: 15 }',
      'startupProbe: { initialDelaySeconds: 5, periodSeconds: 3 }',
      'lifecycle: { preStop: { sleep: { seconds: 10 } } }',
    ],
  },
  {
    title: 'Kubernetes autoscalers',
    component: 'api',
    context:
      'The setting is in the `spec` of a HorizontalPodAutoscaler with `maxReplicas: 5`. The container requests one core and is limited to two.',
    project: (setting) => [
      deployment({ resources: { requests: { cpu: 1 }, limits: { cpu: 2 } } }),
      {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'api' },
        spec: { scaleTargetRef: { name: 'api' }, maxReplicas: 5, ...setting },
      },
    ],
    settings: [
      'minReplicas: 2',
      'maxReplicas: 10',
      'metrics: [{ resource: { name: cpu, target: { averageUtilization: 60 } } }]',
      'behavior: { scaleDown: { stabilizationWindowSeconds: 60 } }',
    ],
  },
];

function importComponents(documents: readonly Fields[]): Components {
  const text = documents.map((document) => stringify(document)).join('---\n');
  return parse(importDesign([{ name: 'example.yaml', text }]).text).components;
}

const formatValue = (value: unknown): string => stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim();

/** @throws Error if the importer ignores the setting. */
function settingRow({ component, project }: Section, setting: string): string {
  const before = importComponents(project({}))[component];
  const after = importComponents(project(parse(setting)))[component];
  if (after === undefined) return `| \`${setting}\` | The component is left out |`;
  const changes = Object.entries(after)
    .filter(([field, value]) => !isDeepStrictEqual(value, before?.[field]))
    .map(([field, value]) => `\`${field}: ${formatValue(value)}\``);
  if (changes.length === 0) throw new Error(`"${setting}" changes no field of ${component}`);
  return `| \`${setting}\` | ${changes.join(', ')} |`;
}

function imageRows(): readonly string[] {
  const imagesByType = new Map<string, readonly string[]>();
  for (const image of IMAGES) {
    const services = { api: { ...API, environment: { OTHER_HOST: 'other' } }, other: { image } };
    const { other } = importComponents([{ services }]);
    const type = other === undefined ? 'Left out' : `\`${other['type']}\``;
    imagesByType.set(type, [...(imagesByType.get(type) ?? []), `\`${image}\``]);
  }
  return [...imagesByType].map(([type, images]) => `| ${images.join(', ')} | ${type} |`);
}

const table = (header: string, rows: readonly string[]): string => [header, '|---|---|', ...rows].join('\n');

export function importPages(): Record<string, string> {
  const page = [
    '# Import mappings',
    'Each row is the result of [`orrery import`](../guides/derive-a-design.md#import-deployment-files) on a small project. Service times and the memory per request are guesses.',
    '## Images',
    'These are common images, each as the only dependency of one server. The types of Redis, connection poolers and proxies [depend on their use](../guides/derive-a-design.md#how-types-and-calls-are-inferred).',
    table('| Image | Type |', imageRows()),
    ...SECTIONS.flatMap((section) => {
      const rows = section.settings.map((setting) => settingRow(section, setting));
      return [`## ${section.title}`, section.context, table('| Setting | Fields in the design |', rows)];
    }),
  ];
  return { 'docs/reference/import.md': page.join('\n\n') };
}
