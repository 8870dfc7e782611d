/**
 * A shop in which every page needs the catalogue and half also show reviews, which depend on a chain of two services.
 * Every server holds one thread per request, even while it waits. Variants differ in what the shop does when reviews
 * are slow.
 */
import { latencySlo, exponential, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, NemesisLimits, NodeRef } from '../../sim/index.ts';
import { client, openLoop, serviceGraph } from '../../models/index.ts';
import type { ServerState, ServiceCall, ServiceProtocol } from '../../models/index.ts';
import type { BuildContext } from './variants.ts';

export interface Shop {
  readonly clients: readonly NodeRef[];
  readonly shop: NodeRef<ServiceProtocol>;
  /** The last service in the non-essential call chain. */
  readonly ratings: NodeRef<ServiceProtocol>;
}

export interface ShopOptions extends BuildContext {
  /** The number of page requests per second. */
  readonly rate: number;
  /** The options of the shop's call to the reviews service. */
  readonly reviews: Omit<ServiceCall, 'to' | 'share'>;
}

const CLIENTS = 3;
const THREADS = 20;
const TIMEOUT = s(1);

export function shopGraph({ world, duration, rate, reviews }: ShopOptions): Shop {
  const nodes = serviceGraph(world, {
    shop: {
      servers: 4,
      threads: THREADS,
      serviceTime: ms(1),
      calls: ['catalogue', { ...reviews, to: 'reviews', share: 0.5 }],
    },
    catalogue: { servers: 4, threads: THREADS, serviceTime: exponential({ mean: ms(4) }) },
    reviews: { servers: 4, threads: THREADS, serviceTime: ms(2), calls: [{ to: 'ratings', timeout: s(10) }] },
    ratings: { servers: 4, threads: 8, serviceTime: exponential({ mean: ms(10) }) },
  });
  const shop = nodes.shop[0] as NodeRef<ServiceProtocol>;
  const ratings = nodes.ratings[0] as NodeRef<ServiceProtocol>;
  const actor = client<ServiceProtocol>({
    target: shop,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: {}, f: 'page' }),
    timeout: TIMEOUT,
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, shop, ratings };
}

export const PAGE_SLO = 'pages meet the latency SLO';

/** Checks that pages are served, with or without reviews, and that the ratings service was saturated. */
export const shopChecks = ({ ratings }: Shop): readonly Check[] => [
  latencySlo({ name: PAGE_SLO, share: 0.95, within: TIMEOUT }),
  sometimes('the ratings service runs out of threads', (view) => (view.state<ServerState>(ratings)?.busy ?? 0) >= 8, {
    roles: ['ratings'],
  }),
];

/** The claim covers any fault of the reviews and ratings services. The essential services are spared. */
const limits: NemesisLimits = { roles: { client: [], shop: [], catalogue: [] } };

export const shopNemesis = {
  profiles: ['crashes', 'partitions', 'network', 'clocks', 'load', 'mixed'],
  limits,
};
