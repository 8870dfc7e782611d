/**
 * A server runs at 85 % utilisation, its clients time out after 500 ms and never retry, and traffic quadruples for
 * three seconds. Variants differ in the server's queue discipline.
 */
import { exponential, ms, s, sometimes, type Check, type NodeRef, type RunView } from '../../sim/index.ts';
import { client, openLoop, serverNode, type QueueDiscipline, type ServiceProtocol } from '../../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface OverloadedServer {
  readonly clients: readonly NodeRef[];
  readonly server: NodeRef<ServiceProtocol>;
}

const CLIENTS = 5;
const SERVERS = 2;

export interface OverloadedServerOptions extends BuildContext {
  /** The total number of requests per second. The server can handle 100. */
  readonly rate: number;
  /**
   * The server's queue discipline.
   * @defaultValue First come, first served.
   */
  readonly discipline?: QueueDiscipline;
}

export function overloadedServer({ world, duration, rate, discipline }: OverloadedServerOptions): OverloadedServer {
  const service = exponential({ mean: ms(20) });
  const queue = discipline === undefined ? {} : { discipline };
  const server = world.node('server', serverNode({ servers: SERVERS, serviceTime: service, ...queue }));
  const actor = client<ServiceProtocol>({
    target: server,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: {} }),
    timeout: ms(500),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, server };
}

const tooLate = (view: RunView, clients: readonly NodeRef[]): boolean =>
  clients.some(({ id }) => view.metrics.counter(id, 'info').value + view.metrics.counter(id, 'fail').value > 0);

/**
 * Checks that some request failed, so that there was something to recover from. Recovery itself is checked by default.
 */
export const overloadedServerChecks = ({ clients }: OverloadedServer): readonly Check[] => [
  sometimes('a request fails or times out', (view) => tooLate(view, clients), { roles: ['client'] }),
];

/** The server is not replicated, so it must restart. */
export const overloadedServerNemesis = healingNemesis({ roles: { server: RECOVERABLE_FAULTS } });
