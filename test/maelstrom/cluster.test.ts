/** The cluster around a Maelstrom node: protocol failures, clients, the network, storms, faults and search. */
import { Worker } from 'node:worker_threads';
import { afterAll, describe, expect, test } from '@jest/globals';
import { maelstromIn, NODE_FLAGS } from '../../entries/programs.ts';
import { maelstromMetrics } from '../../reports/views/maelstrom-metrics.ts';
import { idleOptionalNodes, isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';
import { summariseRun } from '../../reports/index.ts';
import { requestMetrics } from '../../sim/experiment/request-metrics.ts';
import { ConfigError, defineScenario, kill, ms, partition, pause, s, schedule } from '../../sim/index.ts';

const urlOf = (path) => JSON.stringify(new URL(path, import.meta.url).href);
let worker;
afterAll(() => worker?.terminate());

function ask(action, given, options = {}) {
  worker ??= new Worker(
    `import(${urlOf('../runner/register.mjs')}).then(() => import(${urlOf('cluster-worker.ts')}));`,
    { eval: true, execArgv: ['--conditions=orrery-source', ...NODE_FLAGS] },
  );
  return new Promise((resolve, reject) => {
    worker.removeAllListeners('error').once('error', reject);
    worker.once('message', ({ result, error }) => (error === undefined ? resolve(result) : reject(new Error(error))));
    worker.postMessage({ action, test: { workload: 'echo', nodeCount: 3, timeLimit: 2, ...given }, options });
  });
}

const simulate = (given, options) => ask('run', given, options);
const verdict = ({ verdicts }, pattern) => verdicts.find(({ check }) => pattern.test(check));
const figure = ({ metrics }, wanted) => metrics.figures.find(({ name }) => name === wanted).value;
const stderr = ({ output }, pattern) => output.lines.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []);
const BROADCAST = { workload: 'broadcast', rate: 10, timeLimit: 3 };
const CUT = schedule([partition({ at: '1500ms', for: '2s', groups: [['n0'], ['n1', 'n2']] })]);

describe('declared needs', () => {
  const treatment = (result) => [
    isMaelstromRun(result),
    idleOptionalNodes(result).length,
    maelstromMetrics(result).length,
  ];

  test('select the report, and node names do so only in results stored before 0.4.0 @slow', async () => {
    const result = await simulate({}, { traffic: true });
    expect(treatment(result)).toEqual([true, 4, 2]);
    expect(treatment({ ...result, needs: undefined })).toEqual([false, 0, 0]);
    expect(treatment({ ...result, needs: undefined, components: undefined })).toEqual([true, 4, 2]);
  });

  test('are kept by a derived scenario, and validated', () => {
    const scenario = maelstromIn('.')({ workload: 'echo', bin: 'echo.js' });
    expect(defineScenario({ ...scenario, tags: [] }).needs.search).toBe('workload');
    for (const needs of [null, { serch: 'workload' }, { search: true }, { report: 'x' }, { optionalNodes: 'a' }])
      expect(() => defineScenario({ ...scenario, needs })).toThrow(ConfigError);
  });
});

describe('a correct node', () => {
  test('passes, and the run ends when the clients are done @slow', async () => {
    const result = await simulate({ rate: 100, concurrency: '2n', availability: 'total' });
    expect(result.status).toBe('held');
    expect(result.operations.length).toBeGreaterThan(170);
    expect(result.operations.length).toBeLessThan(230);
    expect(new Set(result.operations.map(({ client }) => client)).size).toBe(6);
    expect(Math.round(result.engine.reached / s(1))).toBe(3);
    expect(figure(result, 'msgs per op')).toBeCloseTo(2 + 6 / result.operations.length);
    expect(figure(result, 'server msgs per op')).toBe(0);
  });

  test.each(['broadcast', 'echo'])('has the throughput of the main phase in the workload %s', async (workload) => {
    const result = await simulate({ workload, rate: 20, timeLimit: 3 });
    const { load, clients } = summariseRun(result);
    const [{ requests, throughputPerSecond, offeredPerSecond }] = clients;
    const measured = requestMetrics(result, { warmUp: 0, forObjectives: false }).get('throughput');
    const rate = result.operations.filter(({ invokedAt }) => invokedAt <= s(4)).length / 3;
    expect(load.toUs / s(1)).toBeCloseTo(4, 0);
    expect(requests).toMatchObject({ total: result.operations.length, open: 0 });
    for (const value of [throughputPerSecond, offeredPerSecond, measured]) expect(value / rate).toBeCloseTo(1, 1);
  });

  test('has a summary if the final reads are the only operations', async () => {
    const { load, clients } = summariseRun(await simulate({ ...BROADCAST, rate: 0 }));
    expect(load.fromUs).toBe(s(14));
    expect(clients[0].requests).toMatchObject({ total: 3, ok: 3 });
  });

  test("gets Maelstrom's names, and boots at a time of its own", async () => {
    const counted = await simulate({});
    const usual = await simulate({ nodeCount: undefined });
    expect(stderr(counted, /^n0 of (\S+)/)).toEqual(['n0,n1,n2']);
    expect(stderr(usual, /^n5 of (\S+)/)).toEqual(['n1,n2,n3,n4,n5']);
    expect(new Set(stderr(usual, /booted at (\d+)/)).size).toBe(5);
  });

  test('gives the same digest for a seed, recorded or not, and a trace with decoded messages @slow', async () => {
    const given = { ...BROADCAST, nemesis: ['partition'], nemesisInterval: 1 };
    const plain = await simulate(given);
    const recorded = await simulate(given, { record: true });
    expect(plain.status).toBe('held');
    expect(recorded.digest).toBe(plain.digest);
    expect((await simulate(given, { seed: '2' })).schedule).not.toEqual(plain.schedule);
    expect(recorded.trace.strings).toEqual(expect.arrayContaining(['gossip', 'read_ok']));
    expect(JSON.stringify(recorded.trace)).toContain(String.raw`\"type\":\"gossip\"`);
    expect(JSON.stringify(recorded.trace)).toContain('stderr: n0 of');
  });
});

describe('a broken node', () => {
  test.each([
    ['mute', 'init', 'n0 of n0,n1,n2'],
    ['throw', 'exit', 'TypeError: the handler is broken'],
    ['exit', 'exit', 'code 0'],
    ['log', 'output', 'got a request'],
    ['stranger', 'address', '"n9"'],
    ['no-topology', 'setup', 'topology'],
  ])('%s violates the protocol, and nothing else is evaluated', async (mode, kind, detail) => {
    const { verdicts } = await simulate({ mode, workload: mode === 'no-topology' ? 'broadcast' : 'echo' });
    const [protocol, ...others] = verdicts;
    expect(protocol).toMatchObject({ status: 'violated', witness: { facts: { kind } } });
    expect(protocol.message).toContain(detail);
    expect(others.filter(({ unjudged }) => unjudged !== true)).toEqual([]);
  });

  test('fails if no operation succeeds, unless faults are the reason', async () => {
    expect(verdict(await simulate({ mode: 'reject' }), /some operation/).status).toBe('violated');
    const faults = [kill({ node: 'n0', at: '900ms', for: '3s' })];
    const correct = { nodeCount: 1 };
    const broken = { nodeCount: 1, mode: 'reject' };
    expect(verdict(await simulate(correct, { faults }), /some operation/).status).toBe('undecided');
    expect(verdict(await simulate(broken, { faults }), /some operation/).status).toBe('violated');
  });

  test.each([
    ['no-reply-id', /some operation/, 'violated', /“echo_ok”.*in_reply_to is missing/],
    ['wrong-reply-id', /some operation/, 'violated', /in_reply_to.*msg_id/],
    ['text-reply-id', /protocol/, 'violated', /in_reply_to is not a number/],
    ['some-reply-ids', /protocol/, 'held', /in_reply_to is missing/],
  ])('%s is named as the cause of the timeouts', async (mode, check, status, cause) => {
    expect(verdict(await simulate({ mode, rate: 50 }), check)).toMatchObject({
      status,
      message: expect.stringMatching(cause),
    });
  });

  test('times out after 5 s, which replaces the client and lowers availability', async () => {
    const given = { mode: 'half', nodeCount: 2, timeLimit: 12 };
    const result = await simulate({ ...given, availability: 'total' });
    const lost = result.operations.filter(({ node }) => node === 'n0');
    expect(lost.map((op) => [op.outcome, op.completedAt - op.invokedAt])).toEqual(Array(3).fill(['info', s(5)]));
    expect(new Set(lost.map(({ client }) => client)).size).toBe(3);
    const { status, measured } = verdict(result, /every operation/);
    expect([status, measured.value]).toEqual(['violated', 1 - 3 / result.operations.length]);
    expect(verdict(await simulate({ ...given, availability: 0.8 }), /80%/).status).toBe('held');
  });
});

describe('the network', () => {
  test('delays messages between servers and to the sender itself, but not those of clients @slow', async () => {
    const result = await simulate({ ...BROADCAST, mode: 'self', rate: 100, latency: 100, topology: 'line' });
    expect(Math.max(...result.operations.map((op) => op.completedAt - op.invokedAt))).toBeLessThan(ms(5));
    for (const delay of stderr(result, /note after (\d+)/)) expect(Math.round(delay / 10)).toBe(10);
    expect(Math.round(figure(result, 'stable latency max (ms)') / 100)).toBe(2);
  });

  test('reorders messages only if the latency is random @slow', async () => {
    const statusWith = async (more, options) => (await simulate({ mode: 'ordered', ...more }, options)).status;
    expect(await statusWith({})).toBe('held');
    expect(await statusWith({ latency: 20 }, { faults: [pause({ node: 'n0', at: '1s', for: '1s' })] })).toBe('held');
    expect(await statusWith({ latency: 20, latencyDist: 'uniform' })).toBe('violated');
    expect(await statusWith({ latency: 20, latencyDist: 'exponential' })).toBe('violated');
  });

  test('checks the thresholds of the challenges', async () => {
    const given = { ...BROADCAST, rate: 50, latency: 100, topology: 'line', maxMedianLatency: 300 };
    const result = await simulate({ ...given, maxMsgsPerOp: 1, maxLatency: 100 });
    const statuses = [/median/, /maximum/, /per operation/].map((name) => verdict(result, name).status);
    expect(statuses).toEqual(['held', 'violated', 'violated']);
  });
});

describe('message storms', () => {
  test.each([
    [{ mode: 'ping-pong', timeLimit: 20 }, /“ping” \(n\d → n\d/],
    [{ mode: 'burst' }, /“again”/],
    [{ mode: 'endless' }, /“again”/],
    [{ mode: 'endless-jobs' }, /“again”/],
    [{ mode: 'endless-writes' }, /“again”/],
    [{ ...BROADCAST, mode: 'no-dedup', nodeCount: 4, topology: 'total' }, /“gossip”/],
    [{ ...BROADCAST, maxMessages: 50 }, /“gossip”/],
  ])('%j is undecided, and names the messages @slow', async (given, detail) => {
    const result = await simulate(given);
    expect(result.status).toBe('undecided');
    expect(result.verdicts[0].message).toMatch(detail);
    expect(result.network.sent).toBeLessThan(60_000);
    expect(stderr(result, /(RangeError)/)).toEqual([]);
  });

  test('busy polling passes, and does not hide a wrong result @slow', async () => {
    const result = await simulate({ mode: 'busy-poll', maxMsgsPerOp: 1e6 });
    expect(result.verdicts.filter(({ status }) => status !== 'held')).toEqual([verdict(result, /per operation/)]);
    expect(result.verdicts[0].message).toMatch(/slowed.*“read”/);
    expect((await simulate({ mode: 'busy-poll-wrong' })).status).toBe('violated');
  });

  test('a long chain of distinct messages is not slowed down @slow', async () => {
    const result = await simulate({ mode: 'backlog', maxMsgsPerOp: 1e6 });
    expect(result.status).toBe('held');
    expect(result.verdicts[0].message).not.toContain('slowed');
    expect(stderr(result, /(backlog sent)/).length).toBe(3);
  });
});

describe('faults', () => {
  test('a partition loses values without retries, while clients reach every node', async () => {
    const result = await simulate({ ...BROADCAST, mode: 'no-retry', availability: 'total' }, { faults: CUT });
    expect(result.verdicts.filter(({ status }) => status !== 'held')).toEqual([verdict(result, /lost/)]);
    expect((await simulate(BROADCAST, { faults: CUT })).status).toBe('held');
  });

  test('a killed node gets a new init and has lost its memory', async () => {
    const given = { workload: 'unique-ids', nodeCount: 1, rate: 20, timeLimit: 7 };
    const result = await simulate(given, { faults: [kill({ node: 'n0', at: '1500ms', for: '100ms' })] });
    expect(stderr(result, /^(n0) of/).length).toBe(2);
    expect([result.verdicts[0].status, result.status]).toEqual(['held', 'violated']);
  });

  test('a fault after the end of the run leaves the checks undecided', async () => {
    const result = await simulate({}, { faults: [pause({ node: 'n0', at: '20s', for: '1s' })] });
    expect(new Set(result.verdicts.map(({ status }) => status))).toEqual(new Set(['undecided']));
  });

  test("a run's own faults are of the named kinds, and end with the main phase", async () => {
    const result = await simulate({ nodeCount: 5, nemesis: ['partition', 'kill', 'pause'], nemesisInterval: 0.1 });
    const kinds = new Set(result.schedule.map(({ kind }) => kind));
    expect(kinds).toEqual(new Set(['partition', 'partition-partial', 'kill', 'pause']));
    expect(result.healedAt).toBeLessThanOrEqual(s(3));
    expect(result.verdicts[0].status).toBe('held');
  });

  test.each([
    [[], []],
    [['partition'], ['flapping', 'partition', 'partition-partial']],
    [
      ['kill', 'pause'],
      ['kill', 'pause'],
    ],
  ])('a search with the nemesis %j generates only %j @slow', async (nemesis, kinds) => {
    const count = nemesis.length === 1 ? 24 : 6;
    const faults = (await ask('schedules', { ...BROADCAST, nemesis }, { count })).flat();
    expect([...new Set(faults.map(({ kind }) => kind))].sort()).toEqual(kinds);
    expect(faults.filter((fault) => !(fault.at >= s(1) && fault.at + fault.for <= s(4)))).toEqual([]);
    expect(JSON.stringify(faults)).not.toMatch(/clients|-kv|tso|\*/);
  });

  test('shrinking keeps the kind of fault and the final reads @slow', async () => {
    const given = { ...BROADCAST, mode: 'no-retry', nemesis: ['partition'] };
    const { trial, result } = await ask('shrink', given, { faults: CUT, property: 'no value is lost' });
    expect(trial.faults.map(({ kind }) => kind)).toEqual(['partition']);
    expect(trial.faults[0].for).toBeLessThan(ms(500));
    expect(result.operations.length).toBeLessThan(25);
  });
});

describe('an order search', () => {
  const SMALL = { ...BROADCAST, timeLimit: 1 };

  test.each([{}, { timers: 'node' }, { drops: 2, duplicates: 2 }])(
    'reaches a verdict in every order of a correct node, with the rules %j @slow',
    async (rules) => {
      const summary = await ask('orders', SMALL, { runs: 6, rules });
      expect(summary).toMatchObject({ held: 6, findings: [] });
      expect(summary.mostChoices).toBeGreaterThan(10);
    },
  );

  test('does not blame a node for operations that time out while it waits for a service', async () => {
    const given = { mode: 'via-service', nodeCount: 1, timeLimit: 6, availability: 'total' };
    expect(await ask('orders', given, { runs: 6 })).toMatchObject({ violated: 0 });
    const { findings } = await ask('orders', given, { runs: 6, safetyOnly: false });
    expect(findings.map(({ property }) => property)).toContain('every operation succeeds');
  });

  test.each(['mute', 'no-topology'])('reports a node in mode %s in every order', async (mode) => {
    const { violated, findings } = await ask('orders', { ...SMALL, mode }, { runs: 2 });
    expect([violated, findings.map(({ property }) => property)]).toEqual([2, ['nodes follow the protocol']]);
  });

  test('finds a node that relies on the order of messages', async () => {
    const { findings } = await ask('orders', { mode: 'ordered', timeLimit: 0.2 }, { runs: 6, bail: true });
    expect(JSON.stringify(findings)).toContain('is out of order');
  });
});

test.each([
  [{ workload: 'ecoh' }, 'workload'],
  [{ nodeCount: 0 }, 'nodeCount'],
  [{ concurrency: '2x' }, 'concurrency'],
  [{ nemesis: ['partitions'] }, 'nemesis'],
  [{ nemesis: 'partition' }, 'nemesis'],
  [{ availability: 90 }, 'availability'],
  [{ timeLimit: '10s' }, 'timeLimit'],
  [{ latencyDist: 'normal' }, 'latencyDist'],
  [{ bin: undefined }, 'bin'],
])('rejects %j', (given, field) => {
  const create = () => maelstromIn('test/maelstrom')({ workload: 'echo', bin: 'cluster-node.js', ...given });
  expect(create).toThrow(ConfigError);
  expect(create).toThrow(`maelstrom.${field}:`);
});
