import { describe, expect, test } from '@jest/globals';
import {
  clockOffset,
  constant,
  crash,
  defineScenario,
  diskFull,
  fixedBackoff,
  holds,
  ms,
  run,
  s,
} from '../../../sim/index.ts';
import { requestMix, client, openLoop, webhookReceiver, webhookSender } from '../../../models/index.ts';

/** Returns the final states and counters of the sender and the receiver. */
function delivered({ sender = {}, receiver = {}, faults = [], rate = 20 }) {
  const end = {};
  run(
    defineScenario({
      name: 'webhooks',
      question: 'What arrives?',
      duration: s(12),
      recovery: false,
      build({ world }) {
        const shop = world.node('shop', { actor: webhookReceiver(receiver) });
        const retry = fixedBackoff({ attempts: 100, base: ms(100) });
        const actor = webhookSender({ endpoint: shop, timeout: ms(100), retry, ...sender });
        const target = world.node('sender', { actor });
        const workload = openLoop({ rate, until: s(5) });
        world.node('ann', { actor: client({ ...requestMix({ sideEffects: true, keys: 2 }), target, workload }) });
        return {};
      },
      faults: () => faults,
      checks: () => [
        {
          name: 'end',
          kind: 'history',
          promise: 'none',
          begin: (view) => ({
            finish() {
              for (const { id, state } of view.nodes) end[id] = structuredClone(state);
              end.failures = view.metrics.counter('sender', 'failures').value;
              end.asked = view.operations.map(({ input, key }) => [key, input]);
              return { check: 'end', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
      expect: holds(),
    }),
    { seed: '1' },
  );
  return end;
}

const away = (from, seconds) => crash({ node: 'shop', at: s(from), for: s(seconds) });

test('every accepted event takes effect once, despite an endpoint outage and a sender crash', () => {
  const { shop, sender, asked } = delivered({
    faults: [away(1, 3), crash({ node: 'sender', at: s(2), for: ms(100) })],
  });
  expect(sender.pending.size).toBe(0);
  expect(shop.effects.toSorted()).toEqual([...sender.accepted].toSorted());
  expect(sender.accepted.size).toBeGreaterThan(asked.length - 10);
});

test('with ordered, the events of one key arrive in order', () => {
  const { shop, asked } = delivered({
    sender: { ordered: true },
    faults: [away(1, 1)],
    receiver: { serviceTime: constant(ms(5)) },
  });
  for (const key of ['k1', 'k2']) {
    const mine = asked.filter(([about]) => about === key).map(([, id]) => id);
    const heard = shop.effects.filter((id) => mine.includes(id));
    expect(heard.length).toBeGreaterThan(20);
    expect(heard).toEqual(mine);
  }
});

describe('an endpoint that fails many times in a row', () => {
  const faults = [away(1, 3)];

  test('is disabled: it gets few calls while it is down, and every event once it recovers', () => {
    const failures = (sender) => delivered({ sender, faults }).failures;
    const off = delivered({ sender: { disableAfter: 5, probeEvery: ms(500) }, faults });
    expect(off.sender.pending.size).toBe(0);
    expect(off.shop.effects).toHaveLength(off.sender.accepted.size);
    expect(failures({ disableAfter: 5, probeEvery: ms(500) })).toBeLessThan(failures({}) / 4);
  });

  test('is not called for events accepted while it is disabled', () => {
    // Allow for the calls in flight when it was disabled, plus one probe per second.
    const { failures, sender } = delivered({ sender: { disableAfter: 5, probeEvery: s(1) }, faults, rate: 100 });
    expect(failures).toBeLessThanOrEqual(5 + 7 + 3);
    expect(sender.pending.size).toBe(0);
  });
});

test('an event is dropped and listed once its attempts run out', () => {
  const retry = fixedBackoff({ attempts: 2, base: ms(100) });
  const { shop, sender } = delivered({ sender: { retry }, faults: [away(1, 3)] });
  expect(sender.givenUp.length).toBeGreaterThan(20);
  expect(shop.effects.length + sender.givenUp.length).toBe(sender.accepted.size);
});

test('an event is retried further if a full disk prevents recording that it was dropped', () => {
  const retry = fixedBackoff({ attempts: 2, base: ms(100) });
  const faults = [away(0.5, 3), diskFull({ node: 'sender', at: ms(750), for: s(1) })];
  const { sender } = delivered({ sender: { retry }, faults });
  expect(sender.pending.size).toBe(0);
});

test('a request with an expired signature is rejected', () => {
  const faults = [clockOffset({ node: 'shop', at: s(1), for: s(3), by: s(400) })];
  const { shop, sender, failures } = delivered({ faults });
  expect(failures).toBeGreaterThan(20);
  expect(shop.effects).toHaveLength(sender.accepted.size);
});
