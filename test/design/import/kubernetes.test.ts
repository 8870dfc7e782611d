/** The importer reads Kubernetes manifests. */
import { expect, test } from '@jest/globals';
import { compose, deployment, env, imported, manifests, object, service } from './imported.ts';

const database = (name, options = {}) =>
  deployment(name, { image: 'postgres:17' }, { kind: 'StatefulSet', ...options });

test('Services connect workloads by their labels, through variables, ConfigMaps and Secrets', () => {
  const web = deployment('web', {
    envFrom: [{ configMapRef: { name: 'settings' } }],
    env: [
      { name: 'DATABASE_URL', valueFrom: { secretKeyRef: { name: 'secrets', key: 'url' } } },
      { name: 'PEER', value: 'search' },
      { name: 'SEARCH', value: 'http://$(PEER).default.svc.cluster.local' },
    ],
  });
  const { edges, warnings, components } = imported(
    manifests(
      [deployment('carts'), service('basket', { app: 'carts' }), deployment('search'), service('search')],
      [web, service('web', { type: 'LoadBalancer' }), database('pg', { replicas: 3 }), service('pg')],
      object('ConfigMap', 'settings', { data: { CART_ADDR: 'basket:80' } }),
      object('Secret', 'secrets', { data: { url: btoa('postgres://u:p@pg-0.pg/shop') } }),
    ),
  );
  expect(edges).toEqual(['users > web', 'web > carts', 'web > pg', 'web > search']);
  expect(components.pg).toMatchObject({ type: 'sql database', replicas: '2, async' });
  expect(warnings).toEqual([]);
});

test('a short name resolves in the namespace of the caller', () => {
  const both = ['a', 'b'].flatMap((namespace) => [database('db', { namespace }), service('db', { namespace })]);
  const edges = (host) =>
    imported(manifests(deployment('web', env({ DB_HOST: host }), { namespace: 'b' }), both)).edges;
  expect(edges('db')).toEqual(['users > web', 'web > db-2']);
  expect(edges('db.a')).toEqual(['users > web', 'web > db']);
});

test('a Service over several Deployments balances between them', () => {
  const versions = ['v1', 'v2'].map((version) => deployment(`reviews-${version}`, {}, { app: 'reviews' }));
  const { components } = imported(
    manifests(deployment('web', env({ REVIEWS_HOST: 'reviews' })), versions, service('reviews')),
  );
  expect(components).toMatchObject({
    web: { calls: { reviews: {} } },
    reviews: { type: 'load balancer', calls: ['reviews-v1', 'reviews-v2'] },
  });
});

test.each([
  ['Ingress', { rules: [{ http: { paths: [{ backend: { service: { name: 'b' } } }] } }] }],
  ['Ingress', { backend: { serviceName: 'b' } }],
  ['HTTPRoute', { rules: [{ backendRefs: [{ name: 'b' }, { name: 'a', weight: 0 }] }] }],
  ['VirtualService', { gateways: ['public'], http: [{ route: [{ destination: { host: 'b' } }] }] }],
])('users enter through an %s', (kind, spec) => {
  const { edges } = imported(
    manifests(deployment('a'), service('a'), deployment('b'), service('b'), object(kind, 'in', { spec })),
  );
  expect(edges).toEqual(['ingress > b', 'users > ingress']);
});

test('resources, probes, hooks and autoscalers carry over', () => {
  const web = deployment(
    'web',
    {
      resources: { requests: { cpu: '1' }, limits: { cpu: '2000m', memory: '1Gi' } },
      readinessProbe: { httpGet: { port: 80 }, periodSeconds: 5, initialDelaySeconds: 20 },
      livenessProbe: { tcpSocket: { port: 80 }, failureThreshold: 6 },
      lifecycle: { preStop: { exec: { command: ['sh', '-c', 'sleep 15'] } } },
    },
    { pod: { terminationGracePeriodSeconds: 60 } },
  );
  const metrics = [{ resource: { name: 'cpu', target: { averageUtilization: 70 } } }];
  const scaler = object('HorizontalPodAutoscaler', 'h', {
    spec: { scaleTargetRef: { kind: 'Deployment', name: 'web' }, minReplicas: 3, maxReplicas: 9, metrics },
  });
  expect(imported(manifests(web, scaler)).components.web).toMatchObject({
    instances: 3,
    cores: 2,
    memory: '1024Mi',
    // 70% of a request of one core is 35% of a limit of two.
    autoscale: { min: 3, max: 9, cpu: '35%' },
    'readiness probe': { every: '5s', timeout: '1s', 'failure threshold': 3, 'initial delay': '20s' },
    'liveness probe': { every: '10s', 'failure threshold': 6 },
    drain: '15s',
    // Kubernetes counts the preStop hook towards the grace period, and a design does not.
    'grace period': '45s',
  });
});

test.each([
  [undefined, undefined],
  [{ scaleDown: { stabilizationWindowSeconds: 60 } }, 4],
])('an autoscaler with the behavior %j has the step %s', (behavior, step) => {
  const spec = { scaleTargetRef: { name: 'web' }, maxReplicas: 9, behavior };
  const { components } = imported(manifests(deployment('web'), object('HorizontalPodAutoscaler', 'h', { spec })));
  expect(components.web.autoscale['scale up step']).toBe(step);
});

test('sidecars, jobs, test hooks and owned pods are not components', () => {
  const containers = [
    { name: 'logs', image: 'fluent/fluent-bit', ...env({ ES_HOST: 'db' }) },
    { name: 'tls', image: 'nginx' },
    { name: 'app', image: 'example/shop' },
  ];
  const pod = (name, metadata) => ({ kind: 'Pod', metadata: { name, ...metadata }, spec: { containers } });
  const items = [
    deployment('web', {}, { pod: { containers } }),
    deployment('nightly', {}, { kind: 'Job' }),
    pod('web-abc', { ownerReferences: [{ kind: 'ReplicaSet' }] }),
    pod('probe', { annotations: { 'helm.sh/hook': 'test' } }),
  ];
  const { names, warnings } = imported(JSON.stringify({ kind: 'List', items }));
  expect([names, warnings]).toEqual([['users', 'web'], []]);
});

test('a list of all addresses that services share is not evidence that they call each other', () => {
  const envFrom = [{ configMapRef: { name: 'all' } }];
  const { edges } = imported(
    manifests(
      ['web', 'a', 'b'].flatMap((name) => [deployment(name, { envFrom }), service(name)]),
      object('ConfigMap', 'all', { data: { A_ADDR: 'a:80', B_ADDR: 'b:80' } }),
    ),
  );
  expect(edges).toEqual(['users > web', 'web > a', 'web > b']);
});

test('Helm output can have empty documents and repeated labels', () => {
  const text = `---\n# Source: a\n---\n${manifests(deployment('web'))}---\nkind: Service\nmetadata: { name: web, labels: { a: 1, a: 2 } }\n`;
  expect(imported(text).edges).toEqual(['users > web']);
});

test('a missing ConfigMap, an unknown kind and an autoscaler without a target are warnings', () => {
  const { warnings } = imported(
    manifests(
      deployment('web', { envFrom: [{ configMapRef: { name: 'lost' } }] }),
      object('ScaledObject', 'x'),
      object('HorizontalPodAutoscaler', 'stray'),
    ),
  );
  expect(warnings).toEqual([
    expect.stringContaining('lost'),
    expect.stringContaining('ScaledObject'),
    expect.stringContaining('stray'),
  ]);
});

test.each([
  ['a syntax error in a later document', ['kind: Service\n---\nkind: Pod\nspec: *none\n'], 'input.yaml:4:'],
  ['a template', ['kind: Service\n---\nkind: Deployment\nspec:\n  replicas: {{ .Values.n }}\n'], 'input.yaml:5'],
  ['a wrong quantity', [manifests(deployment('web', { resources: { limits: { memory: '1GB' } } }))], 'limits.memory'],
  ['no workload', [manifests(service('web'))], 'input.yaml'],
  ['a mix of formats', [manifests(deployment('web')), compose({ a: {} })], 'files'],
])('%s is rejected at its place', (_what, sources, place) => {
  expect(() => imported(sources)).toThrow(
    expect.objectContaining({ name: 'ConfigError', field: expect.stringContaining(place) }),
  );
});

test.each([
  'dnssrv+_grpc._tcp.store.metrics',
  'dnssrvnoa+_http-api._tcp.store.metrics.svc.cluster.local',
  '_grpc._tcp.store',
  'dns+store.metrics:10901',
  'dns:store:10901',
  'dnssrv+http://_web._tcp.store.metrics.svc',
])('the discovery address %s names a Service', (address) => {
  const namespace = 'metrics';
  const source = manifests(
    deployment('query', { args: [`--peer=${address}`] }, { namespace }),
    deployment('store', {}, { namespace }),
    service('store', { namespace }),
  );
  expect(imported(source).edges).toContain('query > store');
});
