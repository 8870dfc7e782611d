import { expect, test } from '@jest/globals';
import { defineScenario, holds, run, s } from '../../../sim/index.ts';
import { client, courier, messageFeed, openLoop, webhookReceiver, webhookSender } from '../../../models/index.ts';

const PARTS = {
  courier: [() => courier(), ({ sent }) => sent.size],
  messageFeed: [() => messageFeed(), ({ durable }) => durable.last],
  webhookReceiver: [() => webhookReceiver(), ({ effects }) => effects.length],
  webhookSender: [
    (world) => webhookSender({ endpoint: world.ref('nobody'), useAsk: true }),
    ({ accepted }) => accepted.size,
  ],
};

test.each(Object.entries(PARTS))(
  '%s treats requests without an idempotency key as distinct',
  (_name, [made, effectsOf]) => {
    let effects;
    run(
      defineScenario({
        name: 'unnamed',
        question: 'How often is it done?',
        duration: s(1),
        recovery: false,
        build({ world }) {
          const target = world.node('part', { actor: made(world) });
          world.node('nobody', { actor: courier() });
          const operation = () => ({ message: 'ask', payload: { op: 'do', key: 'k' }, f: 'do' });
          const workload = openLoop({ gap: '10ms', operations: 3 });
          world.node('ann', { actor: client({ operation, target, workload }) });
          return {};
        },
        checks: () => [
          {
            name: 'end',
            kind: 'history',
            promise: 'none',
            begin: (view) => ({
              finish() {
                effects = effectsOf(view.state('part'));
                return { check: 'end', kind: 'history', status: 'held', message: '' };
              },
            }),
          },
        ],
        expect: holds(),
      }),
      { seed: '1' },
    );
    expect(effects).toBe(3);
  },
);
