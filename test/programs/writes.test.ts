import { expect, test } from '@jest/globals';
import { graphqlOperationIn } from '../../programs/clients/sessions/graphql.ts';
import { outcomeDetail } from '../../reports/views/outcome.ts';
import { verdictHeader } from '../../reports/html/verdict-header.ts';
import { endStep } from '../../explain/trace/symptom-steps.ts';
import { pause } from '../../sim/index.ts';
import { mergeSessions } from '../../sim/search/coverage/session-coverage.ts';
import { simulate } from './simulate.ts';

const run = (setup, options) => simulate('test/programs/writes', `setups.ts#${setup}`, { duration: '2s', ...options });
const writesOf = (sessions) => sessions[0].routes.filter(({ isWrite }) => isWrite).map(({ route }) => route);

test.each([
  ['rejected', 'undecided', ['POST /posts', 'PUT /drafts/1']],
  ['signUpInSteps', 'undecided', ['POST /posts']],
  ['partly', 'held', ['POST /drafts', 'POST /posts']],
  ['readOnly', 'held', []],
  ['onlyLogin', 'held', ['POST /login']],
  ['documented', 'undecided', ['POST /posts']],
  ['excluded', 'held', []],
  ['notFound', 'undecided', []],
  ['unknownRoutes', 'undecided', []],
  ['unknownWrites', 'undecided', []],
  ['twoServices', 'held', ['POST /drafts']],
  ['mutation', 'undecided', ['POST /graphql (publish)']],
  ['queries', 'held', []],
])(
  'a run needs a successful write, unless the API has none: %s @slow',
  async (setup, status, writes) => {
    const result = await run(setup);
    expect([result.status, writesOf(result.sessions)]).toEqual([status, writes]);
  },
  30_000,
);

test('a fault may explain why no write succeeded @slow', async () => {
  const { verdicts } = await run('rejected', { faults: [pause({ node: 'api', at: '1s', for: '200ms' })] });
  expect(verdicts.filter(({ status, unjudged }) => status !== 'held' && !unjudged)).toEqual([]);
  expect(verdicts).toContainEqual(expect.objectContaining({ id: 'api serves requests', unjudged: true }));
}, 30_000);

test('the verdict counts the writes that were never reached, and no rejection counts as a success @slow', async () => {
  const result = await run('partly');
  expect(outcomeDetail(result)).toContain('1 of 2');
  expect(verdictHeader(result, {}).text).toContain('1 of 2');
  expect(writesOf(mergeSessions([...result.sessions, ...result.sessions]))).toEqual(writesOf(result.sessions));
  expect(endStep({ result: await run('notFound') }).text).toMatch(/ 0 of [1-9]/);
}, 30_000);

test('GraphQL errors are reported, and a query is not sent twice @slow', async () => {
  const { sessions, operations } = await run('mutation');
  expect(sessions[0].routes[1]).toMatchObject({ succeeded: 0, reason: '200 not allowed' });
  const times = operations.filter(({ endpoint }) => endpoint === 'POST /graphql (drafts)').map((one) => one.invokedAt);
  expect(times.length).toBeLessThanOrEqual(sessions[0].sessions + 1);
}, 30_000);

test.each([
  [{ query: 'mutation Add($a: In = { b: ")" }) { x: createOrder(a: $a) @live { id } }' }, 'mutation', 'createOrder'],
  [{ query: '# mutation\n{ me { id } cart { ...F } } fragment F on Cart { id }' }, 'query', 'me, cart'],
  [{ query: 'query A { a } mutation B { b }', operationName: 'B' }, 'mutation', 'b'],
  [[{ query: '{ a }' }, { query: 'mutation { b(id: {{id}}) }' }], 'mutation', 'a, b'],
  [{ operationName: 'GetCart', extensions: { persistedQuery: {} } }, 'query', 'GetCart'],
  ['mutation { pay }', 'mutation', 'pay'],
  [{ query: 'mutation testing' }],
  [{ query: '{"match": "a"}' }],
  [{ query: '{ a }', page: 1 }],
  [[]],
])('the GraphQL operation of %j', (body, ...[kind, name]) => {
  expect(graphqlOperationIn('/graphql', body)).toEqual(kind && { kind, name });
});

test("{{uuid}} is new in each request, stays in its repetition, and yields to a user's value @slow", async () => {
  const { operations } = await run('uuids');
  const pairs = new Set(operations.map(({ input, output }) => `${input.n} ${output.key}`));
  for (const pair of pairs) expect(pair).toMatch(/ [\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(pairs.size).toBeLessThan(operations.length);
  expect(new Set(operations.map(({ input }) => input.n)).size).toBe(pairs.size);
  expect(new Set(operations.map(({ output }) => output.key)).size).toBe(pairs.size);
  expect((await run('ownUuid')).operations[1].key).toBe('/drafts/draft-1');
}, 30_000);
