/** Every imported design parses, runs and holds without faults, whatever the shape of the system. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseDesign } from '../../../design/index.ts';
import { runDesign } from '../../support/run-design.ts';
import { compose, deployment, env, imported, manifests, object, service } from './imported.ts';

const NAMES = [
  'web',
  'Web',
  'web.app',
  'web-app',
  'api',
  'gateway',
  'worker',
  'consumer',
  'users',
  'clients',
  'db',
  'db-replica',
  'cache',
  'ingress',
  'none',
  'true',
  '007',
  '__proto__',
  'constructor',
  'a | b',
  'x\n# y: z',
  'сервис',
  '...',
  'empty',
  'migrate',
];
const IMAGES = [
  'nginx',
  'traefik',
  'postgres',
  'mongo',
  'redis',
  'memcached',
  'rabbitmq',
  'kafka',
  'pgbouncer',
  'mailpit',
  'eventstore',
  'stripe/stripe-mock',
  'grafana/grafana',
];

const sometimes = (...values) => fc.option(fc.constantFrom(...values), { nil: undefined, freq: 2 });
const indices = fc.array(fc.nat(11), { maxLength: 5 });

const workloads = fc.uniqueArray(
  fc.record({
    name: fc.constantFrom(...NAMES),
    image: fc.oneof(fc.constantFrom('example/a', 'example/b'), fc.constantFrom(...IMAGES)),
    command: sometimes('serve', 'serve', 'celery worker', 'celery worker -c 1'),
    replicas: fc.constantFrom(1, 1, 2, 3, 7),
    cpus: sometimes(0.001, 0.1, 1.5, 64),
    memory: sometimes(1, 2 ** 30),
    probe: sometimes(1, 30),
    target: sometimes(1, 50, 400),
    isPublic: fc.boolean(),
    waitsFor: indices,
    addresses: indices,
  }),
  { selector: ({ name }) => name, minLength: 1, maxLength: 12, size: 'max' },
);

const PURPOSES = ['S', 'S', 'REPLICA', 'CACHE'];

const addressesOf = (one, all) => ({
  DEFAULT_POOL_SIZE: String(one.replicas),
  ...Object.fromEntries(one.addresses.map((i, k) => [`${PURPOSES[(i + k) % 4]}${i}_HOST`, `host${i % all.length}`])),
});

const asCompose = (all) =>
  compose(
    new Map(
      all.map((one, i) => [
        one.name,
        {
          image: one.image,
          command: one.command,
          hostname: `host${i}`,
          ports: one.isPublic ? [`${8000 + i}:80`] : [],
          deploy: { replicas: one.replicas, resources: { limits: { cpus: one.cpus, memory: one.memory } } },
          healthcheck: one.probe && { interval: `${one.probe}ms`, timeout: '1ms', retries: 1 },
          depends_on: one.waitsFor.map((k) => all[k % all.length].name),
          environment: addressesOf(one, all),
        },
      ]),
    ),
  );

const asKubernetes = (all) =>
  manifests(
    ...all.map((one, i) => {
      const probe = one.probe && { periodSeconds: one.probe, initialDelaySeconds: one.probe, failureThreshold: 1 };
      const resources = { requests: { cpu: '100m' }, limits: { cpu: one.cpus, memory: one.memory } };
      const container = {
        image: one.image,
        args: [one.command],
        resources,
        readinessProbe: probe,
        livenessProbe: probe,
        ...env(addressesOf(one, all)),
      };
      const scaling = {
        scaleTargetRef: { name: one.name },
        maxReplicas: 5,
        targetCPUUtilizationPercentage: one.target,
      };
      return [
        // Some workloads share a label, so that one Service selects them all.
        deployment(one.name, container, { replicas: one.replicas, app: `app${i % 9}` }),
        service(`host${i}`, { app: `app${i % 9}`, type: one.isPublic && i % 2 === 0 ? 'NodePort' : undefined }),
        ...(one.isPublic && i % 2 === 1
          ? [object('Ingress', `in${i}`, { spec: { backend: { serviceName: `host${i}` } } })]
          : []),
        ...(one.target === undefined ? [] : [object('HorizontalPodAutoscaler', `h${i}`, { spec: scaling })]),
      ];
    }),
  );

/** Runs the design for `duration`, and expects every check to hold and no request to fail. */
export function expectToHold(source: string, duration: string): void {
  const { text } = imported(source);
  const { verdicts, operations } = runDesign(text.replace('duration: 40s', `duration: ${duration}`));
  // The run may end before the first decision of an autoscaler, and the files may show no consumer of a queue.
  const isExpected = ({ type, scope = '' }) =>
    scope.endsWith('.autoscale') || (type === 'stuck-work' && text.includes(`No consumer of ${scope} `));
  const problems = [
    ...verdicts
      .filter((one) => one.status !== 'held' && !isExpected(one))
      .map((verdict) => JSON.stringify(verdict).slice(0, 400)),
    ...operations
      .filter(({ outcome, background }) => background !== true && outcome !== 'ok')
      .slice(0, 1)
      .map((one) => JSON.stringify(one)),
  ];
  if (problems.length > 0) throw new Error(`${problems.join('\n')}\n${text}`);
  expect(verdicts.length).toBeGreaterThan(0);
}

export function testImportedDesigns(runs: number, duration: string): void {
  const formats = [
    ['Compose', asCompose],
    ['Kubernetes', asKubernetes],
  ] as const;

  test.each(formats)('a design from generated %s files is valid', async (_format, write) => {
    const isValid = (all) => void expect(parseDesign(imported(write(all)).text, 'imported').problems).toEqual([]);
    await fc.assert(fc.property(workloads, isValid), {
      seed: 1,
      numRuns: 4 * runs,
      endOnFailure: true,
    });
  });

  test.each(formats)(
    'a design from generated %s files holds without faults',
    async (_format, write) => {
      await fc.assert(
        fc.property(workloads, (all) => expectToHold(write(all), duration)),
        { seed: 2, numRuns: runs, endOnFailure: true },
      );
    },
    600_000,
  );
}

/** A Compose file with `count` services, in which service `i` depends on the services that `needs(i)` lists. */
export const graphOf = (count: number, needs: (i: number) => number[], rest = {}): string =>
  JSON.stringify({
    services: Object.fromEntries(
      Array.from({ length: count }, (_, i) => [
        `s${i}`,
        {
          ...rest,
          depends_on: needs(i)
            .filter((k) => k < count)
            .map((k) => `s${k}`),
        },
      ]),
    ),
  });

export const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
