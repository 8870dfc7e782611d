import { designSchema, parseDesign } from '../../design/index.ts';
import { runDesign, statuses } from '../support/run-design.ts';

const SITE = `question: q
duration: 3s
components:
  users: { type: clients, rate: 20/s, endpoint: full search, calls: api }
  api: { type: server, endpoints: { full search: { service time: 20ms } } }
`;

test('parameters set the target of an endpoint, and of p99.9', () => {
  const params = { 'checks.latency.api.full-search': 'p99 < 1ms', 'checks.p99.9': '1s' };
  expect(statuses(runDesign(SITE, { params }))).toEqual({ 'latency (api.full search)': 'violated', p999: 'held' });
});

test('a lower bound needs no quotes', () => {
  const { design, problems } = parseDesign(`${SITE}checks:\n  availability: > 50%\n`, 'design');
  expect([problems, design.checks]).toEqual([[], [{ name: 'availability', value: { share: 0.5, exclusive: true } }]]);
});

test('the schema accepts a map, a sentence or a list', () => {
  const { type, properties, items } = designSchema().properties.checks;
  expect([type, items]).toEqual([['object', 'string', 'array'], { $ref: '#/properties/checks' }]);
  expect(Object.keys(properties)).toEqual(expect.arrayContaining(['availability', 'error rate', 'replication lag']));
});
