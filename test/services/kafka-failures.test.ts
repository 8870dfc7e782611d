/**
 * No broker runs beside these tests: the expected values come from Kafka's source. The cases of log truncation are our
 * own versions of those in its EpochDrivenReplicationProtocolAcceptanceTest and PartitionTest.
 */
import { expect, test } from '@jest/globals';
import { API_NAMES, APIS } from '../../services/kafka/protocol/apis.ts';
import { Reader } from '../../services/kafka/protocol/bytes.ts';
import { decode } from '../../services/kafka/protocol/schema.ts';
import { simulate } from '../programs/simulate.ts';
import { parseObservations } from '../real/recording.ts';

const down = (node, from, until = 99, kind = 'kill') => ({ kind, node, at: `${from}s`, for: `${until - from}s` });

async function run(name, faults, options) {
  const result = await simulate('test/services/kafka', `scenarios.ts#${name}`, { faults, duration: '20s', ...options });
  const printed = parseObservations(result.lines('app'));
  const response = (i) => {
    const reader = new Reader(Buffer.from(printed[i], 'base64'), 4);
    const api = APIS[API_NAMES.get(reader.int(4))];
    const whole = decode(api.response, reader, { version: api.flexible - 1, isFlexible: false });
    return whole.topics?.[0]?.partitions[0] ?? whole;
  };
  return { ...result, printed, response, content: result.verdicts[0].message };
}

test.each([
  ['plain', '[]', -1],
  ['eligible', '[ab]', 2],
])('only the last member of the ISR can lead, unless others are eligible: %s @slow', async (name, content, leader) => {
  const isolated = down('k-2', 2, 6, 'isolate');
  const lost = await run(name, [isolated, down('k', 4, 8, 'crash')]);
  expect([lost.content, lost.verdicts[1].status]).toEqual([content, content === '[]' ? 'held' : 'violated']);
  const offline = await run(name, [isolated, down('k', 4)]);
  expect([offline.content, offline.response(1).leader]).toEqual(['[ab]', leader]);
});

test.each(['restartOfOne', 'restartOfThree'])(
  'a killed broker waits for its session to expire, and a terminated one does not: %s @slow',
  async (name) => {
    expect((await run(name, [down('k', 2, 3)])).content).toBe('[b]');
    expect((await run(name, [down('k', 2, 3, 'terminate')])).content).toBe('[ab]');
  },
);

test('a fresh broker returns retriable errors, and closes a connection after ten idle minutes @slow', async () => {
  const { response, printed, serviceRequests } = await run('fresh', [], { duration: '700s', record: 'full' });
  const errors = ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_LOAD_IN_PROGRESS'];
  expect([0, 1, 2, 3, 4, 5].map((i) => response(i).error)).toEqual(errors.flatMap((error) => [error, 'NONE']));
  expect(serviceRequests.requests.filter(({ rare }) => rare)).toHaveLength(1);
  expect(printed['5 closed']).toBe('606');
});

// The first broker stops at the end of each case, so the content is that of the follower.
test.each([
  [
    'drops what its leader has lost, although the new log is longer',
    'rewritten',
    [down('k-2', 2, 10), down('k', 4, 6, 'crash')],
    '[xyz]',
  ],
  [
    'keeps committed records through fast leader changes',
    'bounced',
    [down('k', 1.125, 2), down('k-2', 5.125, 6)],
    '[abc]',
  ],
  [
    'goes back several epochs after unclean elections',
    'alternating',
    [down('k', 2, 5), down('k-2', 4.5, 8), down('k', 7.5, 11), down('k-2', 10.5, 14)],
    '[acdegh]',
  ],
])('a follower %s @slow', async (_, name, faults, content) => {
  const result = await run(name, [...faults, down('k', 17)]);
  expect([result.response(1).error, result.content]).toEqual(['NONE', content]);
  expect(result.lines('k-controller').at(-1)).toContain('broker 2 leads');
});

test('a consumer that is ahead of an unclean leader can find where the logs diverge @slow', async () => {
  const { response } = await run('consumerAhead', [down('k-2', 2, 6), down('k', 5)]);
  expect([3, 4, 5, 6, 7].map(response)).toMatchObject([
    { error: 'OFFSET_OUT_OF_RANGE' },
    { error: 'FENCED_LEADER_EPOCH' },
    { error: 'UNKNOWN_LEADER_EPOCH' },
    { epoch: 0, end: 1 },
    { epoch: -1, end: -1 },
  ]);
});
