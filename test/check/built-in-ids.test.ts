/** A built-in check keeps the id that stored files contain, whatever its title. */
import { describe, expect, test } from '@jest/globals';
import { goodputRecovers, latencySlo, noRequestLost, raftInvariants, type Check } from '../../sim/index.ts';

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
