import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { healSteps } from '../../explain/trace/fault-steps.ts';
import {
  asyncNodes,
  converges,
  defineScenario,
  eventually,
  eventuallyAlways,
  goodputRecovers,
  holds,
  inOwnTurn,
  leadsTo,
  linkDelay,
  partitionOneWay,
  run,
  s,
} from '../../sim/index.ts';

const isUp = (view) => view.state('monitor')?.isUp === true;
const states = (view) => [
  { replica: 'api', state: true },
  { replica: 'monitor', state: isUp(view) },
];
const CHECKS = {
  eventually: () => eventually('seen', isUp, { within: '1s' }),
  eventuallyAlways: () => eventuallyAlways('seen', isUp, { within: '1s' }),
  leadsTo: () => leadsTo('seen', (view) => !isUp(view), isUp, { within: '1s' }),
  recovery: () => goodputRecovers({ within: '1s' }),
};

// The first loss is at 3 s. The retransmission at 6 s fails, and the next is at 9 s.
const PARTITION = partitionOneWay({ from: ['api'], to: ['monitor'], at: '2.95s', for: '3.25s' });

/** The monitor regards the server as down from the partition until `blindUntil`, in seconds. */
function runOf(check, { blindUntil = 0, duration = '15s', links, timeout = '100ms', faults = [PARTITION] } = {}) {
  const scenario = defineScenario({
    name: 'backoff',
    question: 'Does the monitor see the server again?',
    duration,
    recovery: false,
    build({ world }) {
      world.links({ transport: 'stream', ...links });
      asyncNodes(world, 'api', ['api', 'other'], ({ listen }) => listen({ ping: () => true }));
      asyncNodes(world, 'client', ['monitor'], async ({ call, show, operation }) => {
        const state = { isUp: false };
        show(() => state);
        // The recovery check excuses failures that occur without faults too.
        let isAffected = check.kind !== 'slo';
        const ping = async () => {
          call('other', 'ping', {}, '100ms').catch(() => {});
          await call('api', 'ping', {}, timeout).catch((error) => {
            isAffected = true;
            throw error;
          });
          if (isAffected && performance.now() > 3_000 && performance.now() < blindUntil * 1_000)
            throw new Error('blind');
          return true;
        };
        for (;;) {
          if (performance.now() > 2_900 && performance.now() < 3_200) state.isUp = false;
          const result = check.kind === 'slo' ? operation({ f: 'read' }, ping) : ping();
          state.isUp = await result.catch(() => false);
          await sleep(100);
        }
      });
    },
    checks: () => [check],
    expect: holds(),
  });
  return inOwnTurn(() => run(scenario, { faults }));
}

const statusOf = async (...given) => (await runOf(...given)).verdicts[0].status;

describe.each(Object.entries(CHECKS))('%s', (_name, check) => {
  test('counts from the retransmission', async () => {
    expect(await statusOf(check())).toBe('held');
    expect(await statusOf(check(), { blindUntil: 11 })).toBe('violated');
  });

  test('is undecided if the run ends during the backoff', async () => {
    expect(await statusOf(check(), { duration: '8.5s' })).toBe('undecided');
  });

  test.each([{ transport: 'datagram' }, { connections: 'pooled' }])('counts from the fault with %j', async (links) => {
    expect(await statusOf(check(), { links })).toBe('held');
    expect(await statusOf(check(), { links, blindUntil: 8 })).toBe('violated');
  });
});

test('a pooled connection counts while its caller waits', async () => {
  expect(await statusOf(CHECKS.eventually(), { links: { connections: 'pooled' }, timeout: '10s' })).toBe('held');
});

test('a delayed segment counts until it arrives', async () => {
  const faults = [linkDelay({ from: ['api'], to: ['monitor'], at: '3s', for: '1s', extra: '3s' })];
  expect(await statusOf(CHECKS.eventuallyAlways(), { faults })).toBe('held');
  expect(await statusOf(CHECKS.eventuallyAlways(), { faults, blindUntil: 9 })).toBe('violated');
});

test('a stream that stays cut does not move the deadline', async () => {
  const cut = partitionOneWay({ from: ['other'], to: ['monitor'], at: '2.95s', stays: true });
  const brief = partitionOneWay({ from: ['api'], to: ['monitor'], at: '6.1s', for: '100ms' });
  expect(await statusOf(CHECKS.eventuallyAlways(), { faults: [cut, brief], blindUntil: 8 })).toBe('violated');
});

test('converges waits for the retransmission', async () => {
  const check = () => converges({ states, within: '1s' });
  expect(await statusOf(check(), { duration: '8.5s' })).toBe('undecided');
  expect(await statusOf(check(), { duration: '11s' })).toBe('held');
  expect(await statusOf(check(), { duration: '11s', blindUntil: 12 })).toBe('violated');
});

test('the step that ends the fault says until when the stream waits', async () => {
  const result = await runOf(CHECKS.eventually(), { blindUntil: 11 });
  expect(result.backoff).toMatchObject({ from: 'api', to: 'monitor' });
  expect(result.verdicts[0].witness.at).toBe(result.backoff.until + s(1));
  expect(healSteps({ result })[0].text).toContain((result.backoff.until / s(1)).toFixed(4));
});
