/** Tests that reworded check titles keep their released ids, and that renamed options keep their released names. */
import { describe, expect, test } from '@jest/globals';
import {
  atomicCommitInvariants,
  goodputRecovers,
  latencySlo,
  messageOrder,
  noRequestLost,
  raftInvariants,
  type Check,
} from '../../sim/index.ts';
import { Stage } from './stage.ts';

const view = (): never => undefined as never;

describe('a built-in check', () => {
  test.each<[string, string, Check]>([
    ['goodput recovers', 'goodput returns', goodputRecovers({ within: '1s' })],
    ['latency SLO', 'requests are answered in time', latencySlo({ within: '1s' })],
    [
      'no request is lost while a replica is available',
      'no request is lost while somebody could serve it',
      noRequestLost({ needs: ['server'], within: '1s' }),
    ],
  ])('titled "%s" has the id "%s"', (name, id, check) => {
    expect(check).toMatchObject({ name, id });
  });

  test('has its group in both the title and the id', () => {
    expect(raftInvariants({ view, group: 'a' })).toContainEqual(
      expect.objectContaining({ name: 'one vote per term (a)', id: 'one vote a term (a)' }),
    );
  });

  test('with a custom title uses that title as its id', () => {
    expect(latencySlo({ within: '1s', name: 'checkout is fast' })).not.toHaveProperty('id');
  });
});

describe('a deprecated option name', () => {
  test('waitsAtMost sets maxWait', () => {
    const promises = (options: object): string[] =>
      atomicCommitInvariants({ view, ...options }).map(({ promise }) => promise);
    expect(promises({ waitsAtMost: '2s' })).toEqual(promises({ maxWait: '2s' }));
    expect(promises({ waitsAtMost: '2s' })).not.toEqual(promises({}));
  });

  test('lane and setAside set orderingKey and deadLettered', () => {
    const violated = (check: Check): number => {
      const stage = new Stage([check]);
      for (const id of ['a', 'b']) stage.operate('producer', 'publish', '', id);
      for (const id of ['b', 'a']) stage.operate('consumer', 'process', '', id);
      return stage.violated().length;
    };
    expect(violated(messageOrder())).toBe(1);
    expect(violated(messageOrder({ lane: ({ input }) => String(input) }))).toBe(0);
    expect(violated(messageOrder({ setAside: () => ['a'] }))).toBe(0);
  });
});
