/** Somebody has the same page open twice, and both tabs come to one gateway. */
import { count, crash, holds, ms, s, violates } from '../sim/index.ts';
import type { PushGatewayOptions } from '../models/index.ts';
import { COMES_BACK, OVER_CONNECTIONS } from './worlds/claims.ts';
import { HEARD_BY_ALL, heardByAll, liveChannel, somebodyHears } from './worlds/live-channel.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'two-tabs',
  params: { rate: count(5, { min: 1, max: 500, doc: 'messages a second' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, gateway: Pick<PushGatewayOptions, 'sendsTo'>) =>
    liveChannel({
      world,
      duration,
      rate: params.rate,
      devices: 2,
      quiet: s(7),
      gateway,
      device: { connectTimeout: s(1), silence: s(1), reconnect: { first: ms(200), most: s(1) } },
    }),
  faults: () => [crash({ node: 'g1', at: s(4), for: s(1) })],
  checks: (built) => [heardByAll(built), somebodyHears(built)],
  nemesis: {
    profiles: ['crashes', 'partitions', 'mixed'],
    limits: {
      roles: { feed: COMES_BACK, gateway: COMES_BACK, device: [], client: [] },
      families: OVER_CONNECTIONS,
      quietAfter: s(8),
    },
  },
});

export default [
  // All is well while each tab has a gateway of its own. Then the second takes the place of the first, which stays connected and hears nothing.
  design({
    name: 'two-tabs',
    question: 'Do both tabs of a user hear everything when a gateway knows one connection for each user?',
    with: { sendsTo: 'newest' },
    expect: violates(HEARD_BY_ALL),
  }),
  design({
    name: 'two-tabs-each-connection',
    question: 'Do both tabs hear everything when each connection has a position of its own?',
    with: { sendsTo: 'all' },
    expect: holds(),
  }),
];
