import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { nemesisOf } from '../../sim/run/topology-of.ts';
import { designFromCompose, designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';
import { CALL_OPTIONS } from '../../design/framework/calls.ts';
import { CHECK_TYPES } from '../../design/language/check-types.ts';
import { COMPONENT_TYPES, fieldsOfType } from '../../design/language/component-types.ts';
import { FAULT_TYPES } from '../../design/language/fault-types.ts';
import { SEARCH_LIMIT_FIELDS } from '../../design/language/search-limits.ts';
import { NETWORK_FIELDS } from '../../design/language/top-level.ts';
import { yamlPages } from '../../scripts/docs/yaml.ts';
import { makeFolder } from '../support/folders.ts';
import { scenarioIn, STORM } from './language-samples.ts';

describe('conversion and documentation', () => {
  test('the reference lists every field', () => {
    const manual = yamlPages()['docs/reference/yaml.md'];
    const fields = [
      ...COMPONENT_TYPES.flatMap(fieldsOfType),
      ...CALL_OPTIONS,
      ...NETWORK_FIELDS,
      ...SEARCH_LIMIT_FIELDS,
      ...CHECK_TYPES,
      ...FAULT_TYPES,
    ];
    expect(fields.filter(({ name }) => !manual.includes(`| \`${name}\` |`))).toEqual([]);
  });

  test('a design that is converted to TypeScript gives the same run', async () => {
    const { design } = parseDesign(STORM, 'design');
    const scenario = await imported(designToTypeScript(design, { 'app.checkout.retries': '0' }));
    const written = run(scenario, { seed: '1' });
    const read = run(scenarioOf(design), { seed: '1', params: { 'app.checkout.retries': '0' } });
    expect(written.digest).toBe(read.digest);
    expect(written.verdicts.map(({ check, status }) => [check, status])).toEqual([['recovery', 'held']]);
  });

  test('the limits of a search are converted to TypeScript', async () => {
    const source = `components: { users: { type: clients, rate: 5/s, calls: api }, api: { type: server, instances: 2 } }
limits: { spare: api, must heal: disk full }`;
    const limitsWith = async (params) =>
      nemesisOf(await imported(designToTypeScript(parseDesign(source, 'design').design, params))).declared;
    expect(await limitsWith({})).toEqual({ spare: ['api.1', 'api.2'], mustHeal: ['disk-full'], maxSloFailures: 1 });
    expect((await limitsWith({ 'limits.must-heal': 'all' })).mustHeal.map((rule) => rule([]))).toEqual([true]);
  });

  test.each(['unbilled-order', 'slow-provider', 'missed-parcel', 'bad-release', 'counted-twice', 'billed-twice'])(
    '%s gives the same run as TypeScript @slow',
    async (file) => {
      const source = readFileSync(`examples/designs/${file}.yaml`, 'utf8').replace(/duration: .*/, 'duration: 9s');
      const { design } = parseDesign(source.replaceAll(/until: \d+s/g, 'until: 6s').replace('at: 9s', 'at: 5s'), file);
      const written = run(await imported(designToTypeScript(design)), { seed: '1' });
      expect(written.digest).toBe(run(scenarioOf(design), { seed: '1' }).digest);
    },
  );

  test.each(readdirSync('examples/classics'))('%s gives the same verdicts as TypeScript @slow', async (file) => {
    const source = readFileSync(`examples/classics/${file}`, 'utf8');
    const written = run(await imported(designToTypeScript(parseDesign(source, 'design').design)), { seed: '1' });
    const read = run(scenarioIn(source), { seed: '1', reruns: false });
    expect([written.digest, written.verdicts]).toEqual([read.digest, read.verdicts]);
  });

  test('deduplication, retries, reading jobs and a release of workers give the same run as TypeScript', async () => {
    const source = `question: x
duration: 4s
components:
  users: { type: clients, rate: 20/s, reads: 20%, calls: lb }
  lb: { type: load balancer, retry on: rejections, calls: api }
  api: { type: server, instances: 2, error rate: 10%, calls: [jobs, db] }
  jobs: { type: queue, visibility timeout: 200ms }
  crew: { type: workers, queue: jobs, latency: 300ms, grace period: 50ms, calls: [{ db: { for: reads } }, post] }
  v2: { type: release, target: crew, at: 1500ms, startup time: 100ms, slowdown: 2x }
  db: { type: kv store, deduplication: no }
  post: { type: mailer, deduplication: no }
checks: [effects exactly once, reads never stale, writes never lost]
`;
    const written = run(await imported(designToTypeScript(parseDesign(source, 'design').design)), { seed: '1' });
    const read = run(scenarioIn(source), { seed: '1' });
    expect([written.digest, written.verdicts]).toEqual([read.digest, read.verdicts]);
  });

  test('users, replicated counters, a scaled cache and unflushed writes give the same run as TypeScript @slow', async () => {
    const source = `question: q
duration: 8s
components:
  users: { type: clients, users: 20, think time: 200ms, reads: 70%, keys: 50, calls: edge }
  edge: { type: load balancer, instances: 2, calls: gate }
  gate: { type: rate limiter, rate: 100/10s, per: user, counters: shared, clock: wall, on failure: local counters, instances: 2, zones: [a, b], calls: lb }
  lb: { type: load balancer, policy: least connections, weights: { api: 3, other: 0 }, calls: [api, other] }
  api: { type: server, instances: 2, calls: [redis, db] }
  other: { type: server }
  redis: { type: redis, instances: 2, leases: yes, virtual nodes: 20, service time: 1ms }
  db: { type: kv store }
  w: { type: clients, rate: 30/s, reads: 0%, calls: g }
  g: { type: rate limiter, rate: [100/s, 150/10s from 3s], calls: c }
  c: { type: cache, write policy: write back, calls: d2 }
  d2: { type: kv store }
actions: [{ scale: redis, to: 3, at: 3s }]
faults: [{ clock step: gate, by: 5s, at: 2s }, { isolate: d2, at: 4s }]
checks: { rate limit: kept, writes: never lost, read your writes: always for users }
`;
    const written = run(await imported(designToTypeScript(parseDesign(source, 'design').design)), { seed: '1' });
    const read = run(scenarioIn(source), { seed: '1', reruns: false });
    expect([written.digest, written.verdicts]).toEqual([read.digest, read.verdicts]);
  });

  test('components can have the names of models and of JavaScript keywords', async () => {
    const source = `question: x
duration: 4s
components:
  client: { type: clients, rate: 50/s, calls: limiter }
  limiter: { type: rate limiter, rate: 100/s, calls: Übergabe }
  Übergabe: { type: server, calls: [payments, package] }
  payments: { type: payment service }
  package: { type: courier }
  node: { type: monitor, calls: limiter }
checks: { payments: charged once, effects: exactly once }
`;
    const written = run(await imported(designToTypeScript(parseDesign(source, 'design').design)), { seed: '1' });
    expect(written.digest).toBe(run(scenarioIn(source), { seed: '1' }).digest);
  });

  test('`expect` applies to the first variants, and other variants may fix the design', async () => {
    const source = `question: Does a second server help?
duration: 8s
components:
  users: { type: clients, rate: 50/s, calls: { front: { retries: 2, backoff: 10ms } } }
  front: { type: load balancer, timeout: 1s, calls: api }
  api: { type: server, instances: 1 | 2 }
faults: [{ crash: api.1, at: 3s, for: 3s }]
checks: { latency: 90% within 100ms }
expect: { violated: latency }
`;
    const outcome = (scenario, copies) => {
      const { status, expectation } = run(scenario, { seed: '1', params: copies });
      return [status, expectation.met, expectation.text];
    };
    const scenario = scenarioIn(source);
    expect(outcome(scenario, {})).toEqual(['violated', true, 'violates latency']);
    expect(outcome(scenario, { 'api.instances': '2' })).toEqual(['held', true, 'may violate latency']);
    const { design } = parseDesign(source, 'design');
    const fixed = await imported(designToTypeScript(design, { 'api.instances': '2' }));
    expect(outcome(fixed, {})).toEqual(['held', true, 'may violate latency']);
  });

  test('a Compose file in which each service depends on all earlier ones is converted quickly', () => {
    const services = Array.from({ length: 40 }, (_, i) => {
      const needs = Array.from({ length: i }, (_need, j) => `s${j}`);
      return `  s${i}: { build: ., depends_on: [${needs.join(', ')}] }`;
    });
    expect(designFromCompose(`services:\n${services.join('\n')}\n`)).toContain('s39:');
  });

  test('a Compose file gives a design that runs @slow', () => {
    const text = designFromCompose(`
services:
  web: { image: "nginx:1.25", depends_on: [api] }
  api: { build: ., deploy: { replicas: 3 }, environment: ["DATABASE_URL=postgres://u:p@db:5432/x", "REDIS=redis://cache"] }
  worker: { build: ., depends_on: { rabbit: {}, db: {} } }
  db: { image: "postgres:16", depends_on: [api] }
  cache: { image: redis }
  rabbit: { image: "rabbitmq:3" }
`);
    expect(text).toContain('cache: cache');
    expect(text).toContain('queue: rabbit');
    const scenario = scenarioIn(text);
    const { operations } = run(scenario, { seed: '1' });
    expect(operations.filter(({ outcome }) => outcome === 'ok').length).toBeGreaterThan(2_000);
  });
});

/** Imports generated code, with the package's entry points resolved to the sources. */
async function imported(code) {
  const folder = makeFolder('explained');
  try {
    const entries = { orrery: 'sim/index.ts', 'orrery/design': 'design/index.ts', 'orrery/models': 'models/index.ts' };
    const text = code.replaceAll(
      /from '(orrery[^']*)'/g,
      (_all, entry) => `from ${JSON.stringify(pathToFileURL(resolve(entries[entry])).href)}`,
    );
    writeFileSync(join(folder, 'design.ts'), text);
    return (await import(pathToFileURL(join(folder, 'design.ts')).href)).default;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
