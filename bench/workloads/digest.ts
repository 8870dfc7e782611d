/** Measures the cost of the digest, by running the ring with and without it. */
import { Digest, type World } from '../../sim/internal.ts';
import { contest } from '../base/contest.ts';
import type { Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';
import { driven } from './drive.ts';
import { ringTime, ringWorld } from './ring.ts';

const NODES = 100;
const EVENTS = 500_000;

class NoDigest extends Digest {
  override fold(): void {}
  override foldEvent(): void {}
  override foldText(): void {}
}

function withoutDigest(world: World): World {
  // Only this benchmark may run without a digest, so there is no option for it.
  (world as { digest: Digest }).digest = new NoDigest();
  return world;
}

export const digest: Row = {
  name: 'digest',
  measure({ rounds, size }) {
    const time = ringTime(NODES, EVENTS * size);
    const contestants = [driven(ringWorld(NODES), time), driven(withoutDigest(ringWorld(NODES)), time)];
    const [on = [], off = []] = contest(rounds * 2, contestants);
    const share = perRound(on, off, (x, y) => (100 * (x - y)) / x);
    return [
      {
        work: 'digest, share of a ring of 100, per delivery',
        cost: spreadOf(on),
        reference: spreadOf(off),
        figure: spreadOf(share),
        unit: '%',
        budget: { sense: 'at most', limit: 7 },
      },
    ];
  },
};
