import { expect, test } from '@jest/globals';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { simulate } from './yaml.ts';

test('every preset is a synonym of its type, and has valid values', () => {
  for (const { presets = [], synonyms } of COMPONENT_TYPES)
    for (const { name, spellings = [], values } of presets) {
      expect(synonyms).toEqual(expect.arrayContaining([name, ...spellings]));
      expect(
        values.filter(({ field, text }) => (field.keywords?.[text] ?? field.type.parse(text)) === undefined),
      ).toEqual([]);
    }
});

const poisoned = (queue, more = '') => `
components:
  users: { type: clients, rate: 10/s, until: 3s, calls: jobs }
  jobs: { type: ${queue}, visibility timeout: 200ms }
  crew: { type: workers, queue: jobs, poison messages: 30% }
  ${more}`;

test.each([
  ['queue', 'lost', ''],
  ['sqs', 'pending', ''],
  ['sqs, max attempts: 2', 'lost', ''],
  ['sqs, dlq: dead', 'deadLettered', 'dead: { type: sqs }'],
])('a poison message in `%s` is %s', (queue, state, more) => {
  const row = simulate(poisoned(queue, more)).ledger.find(({ component }) => component === 'jobs');
  expect(['lost', 'pending', 'deadLettered'].filter((one) => row[one] > 0)).toEqual([state]);
});

test('`kill` spares the machine, and keeps the parameter of its target', () => {
  const text = `${poisoned('queue')}\nfaults: [{ kill: crew | jobs, at: 2s, for: 1s }]`;
  const params = { 'faults.0.crash': 'jobs' };
  expect(simulate(text, { params })).toMatchObject({ params, schedule: [{ kind: 'kill', node: 'jobs' }] });
});
