/** A check neither holds nor is violated if the history has its operations under other names. */
import { describe, expect, test } from '@jest/globals';
import * as sim from '../../sim/index.ts';
import { inAnyWindow, requestsWithin } from '../../models/index.ts';
import { Stage } from './stage.ts';

/** Each operation is `[name, input, output, key]`, and has its own client unless `session` is set. */
function over(check, operations, session = undefined) {
  const stage = new Stage([check], { end: sim.s(10) });
  for (const [i, [f, input, output, key = 'x']] of operations.entries()) {
    stage.now += sim.ms(100);
    stage.operate(session ?? `c${i}`, f, key, input, output);
  }
  return stage.verdict(check.name);
}

const notEvaluated = (text) => ({ status: 'undecided', unjudged: true, message: expect.stringContaining(text) });
const read = (value, key = 'x') => ['read', undefined, value, key];

describe.each([
  ['linearizable', sim.linearizable(sim.register())],
  ['sequential', sim.sequential()],
  ['causal', sim.causal()],
  ['boundedStaleness', sim.boundedStaleness({ within: '1ms' })],
])('%s', (_name, check) => {
  test.each([
    ['a read returns it', [['put', 1], read(1)]],
    ['a read misses it', [['put', 1], read(null)]],
    ['other writes have the expected name', [['write', 1], ['put', 2], read(2)]],
  ])('is not evaluated if a write is named put and %s', (_case, history) => {
    expect(over(check, history, 'ann')).toMatchObject(notEvaluated('ignores put'));
  });

  test('still finds a violation next to unrelated operations', () => {
    expect(over(check, [['write', 1], ['audit', 1], ['write', 2], read(2), read(1)], 'ann').status).toBe('violated');
    expect(over(check, [['put', 1, undefined, 'y'], read(1)], 'ann').status).toBe('violated');
  });

  test('still holds next to unrelated operations', () => {
    expect(over(check, [['write', 1], ['audit', 2], read(1)], 'ann').status).toBe('held');
    expect(over(check, [['put', 1, undefined, 'y'], read(null)], 'ann').status).toBe('held');
  });
});

test.each([
  [sim.counter(), [['increment'], read(1)], 'add'],
  [
    sim.fifoQueue(),
    [
      ['push', 1],
      ['dequeue', undefined, 1],
    ],
    'enqueue',
  ],
  [sim.mutex(), [['acquire'], ['unlock'], ['acquire']], 'release'],
])('linearizability names the missing operation of an object: %#', (specification, history, name) => {
  expect(over(sim.linearizable(specification), history)).toMatchObject(notEvaluated(`as ${name}`));
});

test.each([
  [sim.exactlyOnce({ f: 'charge', effects: () => ['1'] }), "f: 'do'"],
  [sim.noAcknowledgedWriteLost({ survivors: () => [1] }), "f: 'do'"],
  [sim.lastWritesKept({ values: () => new Map() }), "f: 'do'"],
  [sim.generatedIds(), "f: 'get'"],
  [sim.conservation({ total: 1, accounts: ['a'] }), "f: 'get'"],
  [sim.messageOrder(), "published: 'do'"],
  [requestsWithin(inAnyWindow(1, '1s'), { counts: ({ f }) => f === 'write' }), 'counts'],
])('a check names the option to set: %#', (check, setting) => {
  expect(
    over(check, [
      ['get', undefined, 1],
      ['do', 1],
    ]),
  ).toMatchObject(notEvaluated(setting));
});

describe('converges', () => {
  const converges = (states, names = {}) =>
    sim.converges({
      states: () => states.map((state, i) => ({ replica: `n${i}`, state })),
      elements: { of: (state) => state, ...names },
    });

  test('names the option for additions and for removals', () => {
    expect(over(converges([[1], [1]]), [['insert', 1]])).toMatchObject(notEvaluated("add: 'insert'"));
    expect(over(converges([[], []]), [['insert', 1]])).toMatchObject(notEvaluated("add: 'insert'"));
    expect(
      over(converges([[], []]), [
        ['add', 1],
        ['delete', 1],
      ]),
    ).toMatchObject(notEvaluated("remove: 'delete'"));
    expect(over(converges([[1], [1]], { add: 'insert' }), [['insert', 1]]).status).toBe('held');
  });

  test('still finds different states and lost elements', () => {
    expect(over(converges([[1], []]), [['insert', 1]]).status).toBe('violated');
    expect(
      over(converges([[], []]), [
        ['add', 1],
        ['delete', 2],
      ]).status,
    ).toBe('violated');
  });
});

describe('messageQueueDelivery', () => {
  const delivery = (options = {}, wasAcknowledged = () => false) =>
    sim.messageQueueDelivery({ contents: () => ({ queued: [], dead: [], wasAcknowledged }), ...options });

  test('names all the operations that publish', () => {
    const history = [
      ['publish', 'a'],
      ['do', 'b'],
      ['process', 'a'],
      ['process', 'b'],
    ];
    expect(over(delivery(), history)).toMatchObject(notEvaluated("published: ['publish', 'do']"));
    expect(over(delivery({ published: ['publish', 'do'] }), history).status).toBe('held');
    expect(over(delivery({ published: ['publish', 'do'] }), history.slice(0, 3)).status).toBe('violated');
  });

  test('is not evaluated if producers or consumers record nothing, or another name', () => {
    const acknowledged = delivery({}, () => true);
    expect(over(acknowledged, [['process', 'a']])).toMatchObject(notEvaluated('publish'));
    expect(over(acknowledged, [['publish', 'a']])).toMatchObject(notEvaluated('process'));
    expect(
      over(delivery(), [
        ['publish', 'a'],
        ['handle', 'a'],
      ]),
    ).toMatchObject(notEvaluated('handle'));
  });

  test('names the subscriber', () => {
    const history = [
      ['publish', 'a'],
      ['process', 'a', undefined, 'jobs'],
    ];
    expect(
      over(
        delivery({ subscriber: 'job' }, () => true),
        history,
      ),
    ).toMatchObject(notEvaluated("'jobs'"));
  });

  test('finds a message that was acknowledged without being processed, and one from nowhere', () => {
    const history = [
      ['publish', 'a'],
      ['process', 'a'],
    ];
    expect(
      over(
        delivery({}, () => true),
        [...history, ['publish', 'b']],
      ).status,
    ).toBe('violated');
    expect(
      over(
        delivery({}, () => true),
        [...history, ['do', 'c'], ['process', 'b']],
      ).status,
    ).toBe('violated');
  });

  test('rejects an empty list of names', () => {
    expect(() => delivery({ published: [] })).toThrow('messageQueueDelivery.published');
  });
});
