/** Only a clean run of a design passes: default checks fail it, and gaps leave it undecided, in every command. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { designToTypeScript, parseDesign } from '../../design/index.ts';
import { summariseRun } from '../../reports/index.ts';
import { crash, kill, run } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { noticedIn, runDesign, scenarioFrom } from '../support/run-design.ts';
import { design } from './warnings/warned-design.ts';
import { oneIn } from '../support/one-in.ts';

const textOf = (name) => readFileSync(`test/fixtures/designs/defaults/${name}.yaml`, 'utf8');
const resultOf = (name, more = '', options = {}) => runDesign(textOf(name) + more, { seed: name, ...options });
const unmetIn = ({ verdicts }) => verdicts.flatMap(({ status, id }) => (status === 'held' ? [] : id));

test.each([
  ['double-charge', 'violated', ['repeated-work (bank)']],
  ['lost-work', 'violated', ['lost-work (db)']],
  ['wrong-result', 'violated', ['wrong-result (sums)']],
  ['default-deduplication', 'violated', ['effects']],
  ['overload', 'undecided', ['overload (api)']],
  ['no-consumer', 'undecided', ['stuck-work (orders)']],
  ['overloaded', 'undecided', ['latency']],
  ['default-timeout', 'violated', ['latency']],
  ['unplaced-database', 'undecided', ['unplaced-component (components.db)']],
  ['call-never-made', 'undecided', ['ineffective-setting (components.api.calls.catalogue)', 'fault-missed (F1)']],
  ['thousand-threads', 'undecided', ['latency', 'ambiguous-value (components.api.threads)']],
  ['mysql-sync', 'undecided', ['writes', 'ambiguous-value (components.db.replicas)']],
  ['short-run', 'held', []],
])('%s is %s', (name, status, unmet) => {
  const result = resultOf(name);
  expect([result.status, unmetIn(result)]).toEqual([status, unmet]);
});

test('the throughput of a load balancer counts its successful responses', () => {
  const { components } = summariseRun(resultOf('balancer-throughput', '', { traffic: true }));
  const [balancer, backends] = components.map(({ throughputPerSecond }) => throughputPerSecond);
  expect(balancer).toBeCloseTo(backends, 0);
});

describe('a default violation', () => {
  const FAILOVER = (checks) =>
    design(['api: { type: kv store, replicas: 1, replication lag: 500ms, failover: 500ms }'], {
      users: 'reads: 50%, keys: 5',
      faults: '{ crash: api.1, at: 4s }',
      checks,
    }).replace('calls: api', 'calls: { api: { timeout: 1s } }');

  test('has the witness of the listed check', () => {
    const [listed, byDefault] = ['writes: never lost', 'availability: 1%'].map(
      (checks) => runDesign(FAILOVER(checks)).verdicts.at(-1).witness,
    );
    expect(listed.lost.by).toBeDefined();
    expect(byDefault).toMatchObject({ at: listed.at, operations: listed.operations, lost: listed.lost });
  });

  test.each([
    ['writes: never lost', 'writes', true],
    ['reads: never stale', 'reads', true],
    ['availability: 100%', 'availability', false],
  ])('beside `%s` meets the expectation that %s is violated: %s', (checks, title, isMet) => {
    expect(runDesign(`${FAILOVER(checks)}\nexpect: { violated: [${title}] }`).expectation.met).toBe(isMet);
  });

  test.each([
    ['an update of a cache', '{ hot: { async: yes } }', 'hot: { type: cache }'],
    ['an optional asynchronous call', '{ hot: { async: yes, optional: yes } }', 'hot: { type: kv store }'],
  ])('is not given for %s that fails', (_name, calls, callee) => {
    const text = design([`api: { type: server, calls: ${calls} }`, callee], {
      faults: '{ kill: hot, at: 3s, for: 1s }',
    });
    expect(runDesign(text)).toMatchObject({ status: 'held', diagnostics: [] });
  });
});

describe('a backlog', () => {
  const QUEUE = ['api: { type: queue }', 'w: { type: workers, queue: api, service time: 20ms }'];

  test('that a longer run drains is no gap', () => {
    const text = design(QUEUE, { faults: '{ crash: w, at: 3s, for: 8s }' });
    expect([runDesign(text, { reruns: false }).status, runDesign(text).status]).toEqual(['undecided', 'held']);
  });

  test('that generated faults leave is no gap, but one that stated faults leave is', () => {
    const generated = runDesign(design(QUEUE), { faults: [crash({ node: 'w', at: '3s' })] });
    const stated = runDesign(design(QUEUE, { faults: '{ crash: w, at: 3s }' }));
    expect([generated.status, stated.status]).toEqual(['held', 'undecided']);
  });

  test('does not undo the expectation that a check is violated by it', () => {
    const text = textOf('overload').replace('availability: 90%', 'queue delay < 1s');
    expect(runDesign(`${text}expect: { violated: [queue delay] }`).expectation.met).toBe(true);
  });
});

describe('`intended`', () => {
  const parsed = (line) => parseDesign(textOf('lost-work') + line, 'design');

  test('is absent from a design that does not write it', () => {
    expect(parsed('').design).not.toHaveProperty('intended');
  });

  test.each([
    ['lost-work', 'held'],
    ['lost-work db', 'held'],
    ['lost-work api', 'violated'],
    ['lost-work db (caller-stopped api)', 'violated'],
  ])('with the key `%s` gives %s', (key, status) => {
    expect(resultOf('lost-work', `intended: { '${key}': Drafts may be lost }`).status).toBe(status);
  });

  test.each(['[lost-work]', '{ lost-wrok db: why }', '{ lost-work db: }', '{ lost-work db: "" }'])(
    'rejects %s with its line',
    (value) => {
      expect(parsed(`intended: ${value}`).problems).toMatchObject([{ line: 10, path: 'intended' }]);
    },
  );

  test('is part of the TypeScript that `explain` prints', () => {
    const { design: intending } = parsed('intended: { lost-work db: Drafts }');
    expect(designToTypeScript(intending)).toContain("intended: { 'lost-work db': 'Drafts' }");
  });

  test('lets the violations of an ambiguous value count', () => {
    expect(resultOf('thousand-threads', 'intended: { ambiguous-value: One thread }').status).toBe('violated');
  });
});

test('an event store shows a subscriber no event that a power loss can undo', () => {
  const scenario = scenarioFrom(
    design(['api: { type: event store }', 'view: { type: projection, source: api }'], { seconds: 4 }),
  );
  const losses = Array.from({ length: 20 }, (_, i) => {
    const options = { seed: String(i), params: { 'users.rate': '5/s' } };
    // The kill leaves the first event unsynced, and the crash follows the restart.
    const at = run(scenario, options).operations[0].completedAt - 500;
    const faults = [kill({ node: 'api', at, for: '1ms' }), crash({ node: 'api', at: at + 150_000, for: '1ms' })];
    return noticedIn(run(scenario, { ...options, faults }));
  });
  expect(losses.flat()).toEqual([]);
});

describe('the commands @slow', () => {
  const newFolder = temporaryFolders('default-checks');

  function orrery(name, command, known = '') {
    const cwd = newFolder();
    writeFileSync(join(cwd, 'shop.yaml'), textOf(name));
    if (known !== '') writeFileSync(join(cwd, 'orrery.known.yaml'), `- { scenario: shop, ${known}, reason: x }`);
    const { status, stdout } = runOrrery([...command.split(' '), '--json'], { cwd, maxBuffer: 1e8 });
    return { status, ...JSON.parse(stdout) };
  }

  const SEARCH = 'search shop.yaml --seed 1 --schedules 8 --jobs 1 --no-shrink --pages quick';

  oneIn(2, [
    ['double-charge', 1, 'warning: repeated-work, subject: bank', SEARCH],
    ['lost-work', 1, 'warning: lost-work, subject: db, cause: async-call reset db', 'run shop.yaml --strict'],
    ['overload', 3, 'warning: overload, subject: api', 'run shop.yaml --strict'],
    ['unplaced-database', 3, 'warning: unplaced-component, subject: components.db', SEARCH],
  ])('%s exits with %i, unless a known finding accepts it', (name, status, known, command) => {
    const args = command === SEARCH ? `${SEARCH} --profile none` : command;
    expect([orrery(name, args).status, orrery(name, args, known).status]).toEqual([status, 0]);
  });

  test('a search without faults does not pass an overloaded design', () => {
    expect(orrery('overloaded', `${SEARCH} --profile none`).status).toBe(3);
  });

  test('a sweep counts default violations, and excuses an option that one value switches off', () => {
    const grid = '--grid api.db.retries=0,9 --grid api.db.backoff=500ms --replications 1';
    const { status, places } = orrery('lost-work', `sweep shop.yaml --seed 1 ${grid}`);
    expect([status, places.map(({ answers }) => answers)]).toMatchObject([0, [{ violated: 1 }, { held: 1 }]]);
  });

  oneIn(2, [
    'sweep shop.yaml --grid users.rate=5/s --replications 1',
    'compare shop.yaml shop.yaml --with users.rate=5/s --replications 2',
    'predict shop.yaml --load 0.1x',
  ])('`%s` is undecided if a value is ambiguous', (command) => {
    const { status, report } = orrery('thousand-threads', command);
    expect([status, report.untested[0].code]).toEqual([3, 'ambiguous-value']);
  });

  test('a scan for weak points names the failure that repeats an effect', () => {
    const { report } = orrery('double-charge', 'weak-points shop.yaml -p bank.service-time=1ms');
    expect(report.findings.map(({ check }) => check)).toContain('no effect happens twice (bank)');
  });

  oneIn(2, [
    ['double-charge', 'bank.idempotency-keys'],
    ['overload', 'mailer.instances'],
  ])('%s has the remedy %s', (name, param) => {
    expect(JSON.stringify(orrery(name, 'run shop.yaml --remedies').runs[0].remedies.remedies)).toContain(param);
  });
});
