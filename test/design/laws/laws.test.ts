/** The laws that every component type must pass. A new type is tested unless an exemption gives a reason. */
import { expect, test } from '@jest/globals';
import { findTerm } from '../../../design/core/terms.ts';
import { hostOf } from '../../../design/framework/hosting.ts';
import { CHECK_TYPES, isAboutClients, isCheckedBy } from '../../../design/language/check-types.ts';
import { withType } from '../../../design/language/component-types.ts';
import { expandComponents, nodeIdsOf } from '../../../design/language/topology.ts';
import { scenarioOf } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';
import { draft, merged, parsed } from '../fields/drafts.ts';
import { requestsBetween, successRate } from '../../support/short-timers.ts';
import { law, resultOf } from './law.ts';

const rowOf = ({ ledger }, name) => ledger?.find(({ component }) => component === name);
const withEntries = (design, entries) => merged(design, draft(entries));

/** Returns the machines of `it` and of each of its companions. */
const groupsOf = (design) =>
  [...expandComponents(parsed(design).design).values()]
    .filter((one) => /^it(\.|$)/.test(one.name) && hostOf(one) === undefined)
    .map(nodeIdsOf);

law(
  'capacity follows instances, cores and service time @slow',
  {
    'its work takes no time': ({ has }) => !has('service time'),
    'it is an outside service with spare capacity': ['payment service'],
    'it sets the service time of another component': ['release'],
  },
  ({ type, has, design }) => {
    const isDeferred = type.consumes !== undefined;
    /** Returns the work per second under overload. */
    function throughput(fields) {
      const writers = type.name === 'projection' ? 'writers' : 'users';
      const load = isDeferred
        ? `${writers}: { rate: 80/s, reads: 0% }`
        : 'users: { rate: null, users: 12, think time: 1ms }, it-workers: null';
      const one = `it: { service time: 40ms, ${has('cores') ? 'cores: 1,' : ''} ${has('timeout') ? 'timeout: 1s' : ''} }`;
      const result = resultOf(design(`duration: ${isDeferred ? 9 : 5}s`, load, one, `it: { ${fields} }`));
      if (isDeferred) return (rowOf(result, 'sink') ?? rowOf(result, 'it')).done / 8;
      return requestsBetween(result, 2, 4).filter(({ outcome }) => outcome === 'ok').length / 2;
    }
    const more = has('shards')
      ? undefined
      : has('instances') && `instances: ${2 * findTerm(type.fields, 'instances').fallback}`;
    test.each([
      ['', 25],
      ...['service time: 20ms', has('cores') && 'cores: 2', more].filter(Boolean).map((one) => [one, 50]),
    ])('with `%s` it does %d per second', (fields, rate) => {
      // A payment is an authorisation and a capture.
      const ratio = ((type.name === 'card provider' ? 2 : 1) * throughput(fields)) / rate;
      expect(ratio).toBeGreaterThan(0.75);
      expect(ratio).toBeLessThan(1.15);
    });
  },
);

const PARTITIONED = { 'each instance has its own keys, which wait for its restart': ['window aggregator'] };
const isReplicated = ({ has }) => ['instances', 'replicas', 'replication factor'].some(has);
const tripled = ({ has }) =>
  `it: { ${has('replicas') ? 'replicas: "2, sync"' : has('instances') ? 'instances: 3' : ''} }`;

/** The seconds that a failover may take. Products have longer timers. */
const failoverOf = ({ name }) => ({ kafka: 15, cassandra: 6, etcd: 5 })[name] ?? 4;

/** Runs a design with a fault at 2 s, and expects that the requests after the failover succeed and their work is done. */
function expectService(subject, design, entries, share = 1) {
  const from = 2 + failoverOf(subject);
  const result = resultOf(
    withEntries(design, `duration: ${from + 6}s, users: { rate: 15/s, until: ${from + 3}s }, ${entries}`),
  );
  expect(successRate(result, from)).toBeGreaterThanOrEqual(share);
  expect((result.ledger ?? []).filter(({ pending, unknown, lost }) => pending + unknown + lost > 0)).toEqual([]);
}

const withCall = (subject, options) => {
  const { calls } = subject.design().components.users;
  return subject.design(
    tripled(subject),
    typeof calls === 'string' ? '' : `users: { calls: { ${Object.keys(calls)[0]}: { ${options} } } }`,
  );
};

law('a replicated component survives the loss of any node, zone or region @slow', PARTITIONED, (subject) => {
  if (!isReplicated(subject)) {
    test.each(['zones', 'regions'])('it has one node, and warns about several %s', (places) => {
      const { warnings } = parsed(subject.design(`it: { ${places}: [a, b, c] }`));
      expect(warnings.map(({ path }) => path)).toContain(`components.it.${places}`);
    });
    return;
  }
  const design = withCall(subject, 'retries: 6, timeout: 500ms, backoff: 1ms');
  const tagOf = (i) => (i === 0 ? '' : ' @long');
  for (const [i, node] of groupsOf(design).flatMap((nodes) => [...nodes.entries()]))
    test(`node ${node}${tagOf(i)}`, () => expectService(subject, design, `faults: [{ crash: ${node}, at: 2s }]`));
  for (const place of ['zone', 'region'])
    for (const [i, name] of ['a', 'b', 'c'].entries())
      test(`${place} ${name}${tagOf(i)}`, () =>
        expectService(
          subject,
          design,
          `it: { ${place}s: [a, b, c] }, network: { between ${place}s: 2ms }, faults: [{ ${place} outage: ${name}, at: 2s }]`,
        ));
});

law(
  'callers stop using a silent node @slow',
  { ...PARTITIONED, 'it has one node': (subject) => !isReplicated(subject) },
  (subject) => {
    // A plain HTTP client keeps no state about its servers, but a load balancer does.
    const isPlain = ['cdn', 'load balancer', 'outbox service', 'rate limiter', 'server'].includes(subject.type.name);
    const design = isPlain
      ? subject.design(
          tripled(subject),
          'users: { calls: lb }, lb: { type: lb, retries: 0, calls: { it: { timeout: 300ms } } }',
        )
      : withCall(subject, 'timeout: 300ms');
    const [node] = groupsOf(design).find(({ length }) => length > 1);
    // A caller may probe the node now and then.
    test('without retries', () => expectService(subject, design, `faults: [{ isolate: ${node}, at: 2s }]`, 0.85));
  },
);

law(
  'callers stop using a removed node @slow',
  { 'no action removes its nodes': ({ type }) => !type.actions?.some((action) => action.type.name === 'scale') },
  (subject) =>
    test('without retries', () =>
      expectService(
        subject,
        withCall(subject, 'timeout: 300ms'),
        `it: { instances: 4 }, actions: [{ scale: it, to: 3, at: 2s }], faults: [{ destroy: it.4, at: ${2 + failoverOf(subject)}s }]`,
      )),
);

law(
  'destroying every holder of an acknowledged write is a loss @slow',
  {
    'it holds no work': ({ type }) => type.holding === undefined,
    'its effects have left the system': ['card ledger', 'courier', 'payment service', 'warehouse', 'webhook receiver'],
    'its source or its database holds the work': ({ type }) => type.consumes !== undefined,
  },
  (subject) => {
    // Without its consumers, a queue or a stream keeps what it gets.
    const design = subject.design(
      tripled(subject),
      'duration: 5s, users: { until: 2s }, it-workers: null, it-counts: null',
    );
    test('and keeping them is not', () => {
      expect(rowOf(resultOf(design), 'it').lost).toBe(0);
      const row = rowOf(
        resultOf(withEntries(design, `faults: [{ destroy: [${groupsOf(design).flat()}], at: 3s }]`)),
        'it',
      );
      expect(row.acknowledged).toBeGreaterThan(0);
      expect(row).toMatchObject({ lost: row.acknowledged });
    });
  },
);

const TARGETS = ['within 1s', 'p90 < 500ms', '90%', 'kept'];

/** Returns every check that applies to a design. */
function checksOf(design) {
  const components = parsed(design).design.components.map(withType);
  const entries = CHECK_TYPES.filter(({ name }) => components.some((one) => isCheckedBy(one, name))).flatMap(
    ({ name, target }) => {
      const text = target.choices?.[0].name ?? TARGETS.find((one) => target.parse(one) !== undefined);
      return text === undefined ? [] : [[name, isAboutClients(name) ? `${text} for users` : text]];
    },
  );
  return Object.fromEntries(
    entries.filter(([name, text]) => parsed({ ...design, checks: { [name]: text } }).problems.length === 0),
  );
}

law(
  'a fault on an unrelated component changes no verdict @slow',
  { 'it serves no clients, so no check applies': ['clients', 'monitor'] },
  (subject) =>
    test.each([
      ['that lasts, and one near the end', '', '{ crash: web.1, at: 500ms }, { pause: web.2, at: 6500ms, for: 1s }'],
      ['that is permanent @long', 'for: 500ms', '{ crash: web.1, at: 500ms, permanent: yes }'],
      ['that lasts @long', 'for: 500ms', '{ isolate: web.1, at: 5s }'],
    ])('%s', (_, lasts, unrelated) => {
      const base = subject.design(
        tripled(subject),
        `duration: 7s, visitors: { type: clients, rate: 2/s, calls: web }, web: { type: server, instances: 2 }`,
        subject.type.name === 'projection' ? '' : 'users: { reads: 30%, keys: 10 }',
      );
      const design = { ...base, checks: checksOf(base) };
      const own = `{ crash: ${groupsOf(design).at(-1)[0]}, at: 3s, ${lasts} }`;
      // A fault near the end may meet no request.
      const verdictsWith = (faults) =>
        resultOf(withEntries(design, `faults: [${faults}]`))
          .verdicts.filter(({ type }) => type !== 'fault-missed')
          .map(({ check, status }) => `${check}: ${status}`);
      expect(verdictsWith([own, unrelated])).toEqual(verdictsWith([own]));
    }),
);

law(
  'more balancers at the same load are no worse than random routing @slow',
  {
    'it has no instances that choose among servers': ({ type, has }) =>
      !has('instances') || type.calls === undefined || type.calls.only !== undefined,
    'the source of its work decides which instance calls next': ({ type }) => type.consumes !== undefined,
    'its instances are name servers, and its clients choose': ['dns'],
  },
  ({ type, has, design }) => {
    function meanLatency(fields) {
      const servers = 'it-next: { type: server, instances: 12, cores: 1, service time: 40ms }';
      const own = `it: { instances: 12, service time: null, calls: it-next, ${has('rate') ? 'rate: 1000/s' : ''} }`;
      const requests = requestsBetween(
        resultOf(design(`duration: 5s, users: { rate: 150/s, reads: 0% }, ${servers}`, own, fields)),
      );
      return requests.reduce((sum, { invokedAt, completedAt }) => sum + completedAt - invokedAt, 0) / requests.length;
    }
    // Hashing follows the keys or the clients, however many balancers there are.
    const policies = findTerm(type.fields, 'policy')
      ?.type.choices.map(({ name }) => `policy: ${name}`)
      .filter((one) => !/hash|random/.test(one));
    let random;
    test.each(policies ?? [''])('%s', (policy) => {
      random ??= meanLatency('users: { calls: lb }, lb: { type: lb, policy: random, calls: it-next }');
      expect(meanLatency(`it: { ${policy} }`) / random).toBeLessThan(1.15);
    });
  },
);

test.each([
  ['p99: 5s', 'it: { type: server, service time: 40ms }'],
  ['queue delay: p99 < 5s', 'it: { type: queue }, crew: { type: workers, queue: it, service time: 40ms }'],
])('a late, unrelated fault does not hide an overload from `%s`', (check, components) => {
  const design =
    draft(`duration: 8s, users: { type: clients, rate: 40/s, calls: { it: { timeout: 1m } } }, ${components},
    web: { type: server }, faults: [{ pause: web, at: 7900ms, for: 50ms }], checks: { ${check} }`);
  expect(run(scenarioOf(parsed(design).design), { reruns: false }).status).toBe('undecided');
});
