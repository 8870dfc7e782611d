import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError, crash, defineActor, defineScenario, holds, ms, run, s } from '../../../sim/index.ts';
import { cardProvider, emptyLedger, postEntry, sumOfBalances } from '../../../models/index.ts';

test('a ledger balances after any entries, and posting is idempotent', async () => {
  const accounts = fc.constantFrom('bank', 'sales', 'constructor', '__proto__');
  const entry = fc.record({
    id: fc.integer({ max: 9, min: 0 }).map(String),
    from: accounts,
    to: accounts,
    amount: fc.integer(),
  });
  await fc.assert(
    fc.property(fc.array(entry), (entries) => {
      const ledger = emptyLedger();
      for (const { id, from, to, amount } of entries) {
        const before = new Map(ledger.balances);
        const isNew = !ledger.entries.has(id);
        const postings =
          from === to
            ? {}
            : Object.fromEntries(
                [
                  [from, -amount],
                  [to, amount],
                ].map(([k, v]) => [k, v + 0]),
              );
        expect(postEntry(ledger, { id, postings })).toBe(isNew);
        if (!isNew) expect(ledger.balances).toEqual(before);
        expect(sumOfBalances(ledger)).toBe(0);
      }
    }),
    { seed: 3 },
  );
});

test('an unbalanced entry is rejected and posts nothing', () => {
  const ledger = emptyLedger();
  expect(() => postEntry(ledger, { id: 'a', postings: { bank: 5, sales: -4 } })).toThrow('amounts that add up to 0');
  expect(ledger.balances.size).toBe(0);
});

/** Sends the requests in order and returns the provider's responses. A number waits for that many seconds. */
function answers(options, requests, faults = []) {
  const told = [];
  run(
    defineScenario({
      name: 'requests',
      question: 'What does the provider answer?',
      duration: s(30),
      recovery: false,
      build({ world }) {
        const provider = world.node('provider', { actor: cardProvider(options) });
        const asking = defineActor({
          role: 'merchant',
          init: () => ({}),
          start(_state, ctx) {
            ctx.spawn(
              (function* () {
                for (const request of requests) {
                  if (typeof request === 'number') {
                    yield* ctx.sleep(s(request));
                    continue;
                  }
                  const [message, payload] = request;
                  try {
                    yield* ctx.call(provider, message, { payment: 'p', ...payload }, { timeout: s(1) });
                    told.push('ok');
                  } catch (error) {
                    if (!(error instanceof CallError)) throw error;
                    told.push(error.code);
                  }
                }
              })(),
            );
          },
        });
        world.node('merchant', { actor: asking });
        return {};
      },
      faults: () => faults,
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  );
  return told;
}

describe('a card provider', () => {
  const authorise = (amount) => ['authorise', { amount }];
  const capture = (id, amount) => ['capture', { id, amount }];
  const refund = (id, amount) => ['refund', { id, amount }];

  test('captures in parts, idempotently, and never more than was authorised', () => {
    const requests = [
      authorise(100),
      capture('a', 60),
      capture('a', 60),
      capture('b', 41),
      capture('c', 40),
      capture('d', 1),
    ];
    expect(answers({}, requests)).toEqual(['ok', 'ok', 'ok', 'too-much', 'ok', 'too-much']);
  });

  test('never refunds more than was captured', () => {
    const requests = [
      authorise(100),
      refund('x', 1),
      capture('a', 60),
      refund('y', 61),
      refund('z', 60),
      refund('z', 60),
    ];
    expect(answers({}, requests)).toEqual(['ok', 'too-much', 'ok', 'too-much', 'ok', 'ok']);
  });

  test('rejects a capture after expiry or void, and a void after a capture', () => {
    expect(answers({ holdFor: '2s' }, [authorise(5), 3, capture('a', 5)])).toEqual(['ok', 'expired']);
    expect(answers({}, [authorise(5), ['void', {}], capture('a', 5)])).toEqual(['ok', 'ok', 'voided']);
    expect(answers({}, [authorise(5), capture('a', 5), ['void', {}]])).toEqual(['ok', 'ok', 'captured']);
    expect(answers({}, [capture('a', 5)])).toEqual(['unknown']);
  });

  test('charges back a disputed payment once', () => {
    const requests = [authorise(5), capture('a', 5), ['dispute', {}], ['dispute', {}], refund('x', 1)];
    expect(answers({}, requests)).toEqual(['ok', 'ok', 'ok', 'ok', 'too-much']);
  });

  test('remembers acknowledged requests after a crash', () => {
    const requests = [authorise(5), capture('a', 5), 2, capture('a', 5), capture('b', 1)];
    expect(answers({}, requests, [crash({ node: 'provider', at: s(1), for: ms(100) })])).toEqual([
      'ok',
      'ok',
      'ok',
      'too-much',
    ]);
  });
});
