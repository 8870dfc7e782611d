/** Starts the processes of a cluster. */
import type { ServerHost } from '../../programs/hosting/host.ts';
import { Connection } from './api/connection.ts';
import { Broker, type BrokerMachine, type ReplicationMethods } from './broker/broker.ts';
import type { Cluster } from './cluster/cluster.ts';
import { Controller, type ControllerMethods } from './cluster/controller.ts';
import { Coordinators, type TransactionMethods } from './coordinators/coordinators.ts';
import { listen, serveCalls } from './runtime/peers.ts';
import { Scheduler, SECOND } from './runtime/scheduler.ts';

export function startBroker(machine: BrokerMachine, cluster: Cluster, id: number): Broker {
  const broker = new Broker(machine, cluster, id);
  const coordinators = new Coordinators(broker);
  const { scheduler } = broker;
  const { brokers } = cluster.settings;
  const { port, peerPort } = brokers[id - 1] as (typeof brokers)[number];
  const open = () => listen(scheduler, port, (socket) => new Connection(broker, coordinators, socket));
  const close = open();
  // Early clients wait for the registration. If it takes long, they are refused, and can try another broker.
  const registration = (timeout: number) => scheduler.until(() => broker.isRegistered, timeout);
  void registration(SECOND).then((isRegistered) => {
    if (isRegistered) return;
    close();
    void registration(Infinity).then(open);
  });
  const methods: ReplicationMethods & TransactionMethods = {
    ...coordinators.methods,
    fetch: (request) => broker.fetch(request),
  };
  if (brokers.length > 1) serveCalls(scheduler, peerPort, methods);
  return broker;
}

export function startController(host: ServerHost, { settings, metadata }: Cluster, port: number): void {
  const scheduler = new Scheduler(host);
  serveCalls<ControllerMethods>(scheduler, port, new Controller(scheduler, settings, metadata));
}
