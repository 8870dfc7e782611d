/** Apache Kafka as a service for `machines()`. */
import { systemCallsOf } from '../../programs/node/files/feature.ts';
import { deviceOf } from '../../programs/os/files/storage.ts';
import type { ServiceHost } from '../../programs/hosting/host.ts';
import type { Deployment, Service, ServiceMachine, ServicePlace } from '../../programs/hosting/service.ts';
import type { Broker, BrokerMachine } from './broker/broker.ts';
import { newCluster, type Cluster } from './cluster/cluster.ts';
import { handleOf, type KafkaHandle, type ReadReplica } from './handle.ts';
import { recoverLog, type Disk, type Log } from './log/log.ts';
import { planFrom, type KafkaOptions, type Plan } from './options.ts';
import { SECOND } from './runtime/scheduler.ts';
import { restoreState, saveState, withSavedLogs, type SavedState } from './saved-state.ts';
import { startBroker, startController } from './servers.ts';
import { ClusterState } from './state.ts';

/** The release whose protocol and defaults the brokers have. */
const VERSION = '3.9';
/** A real broker exits after a disk failure. This stands for the supervisor that restarts it. */
const RESTART_DELAY = 5 * SECOND;

/**
 * Simulates a Kafka cluster for unmodified clients such as kafkajs. The service's name with port 9092 is its bootstrap
 * address.
 * @example machines(world, { kafka: kafka({ brokers: 3, minInSyncReplicas: 2 }), app: { main: 'app.js' } })
 * @throws ConfigError if an option is invalid.
 */
export function kafka(options: KafkaOptions = {}): Service<KafkaHandle> {
  const plan = planFrom(options);
  return { product: 'kafka', inputs: () => plan, deploy: (place) => deploy(plan, place, options.node) };
}

/** The latest incarnation of a broker, and the disk of its machine. */
interface Slot {
  broker?: Broker;
  disk?: Disk;
}

function deploy(plan: Plan, place: ServicePlace, node: KafkaOptions['node']): Deployment<KafkaHandle> {
  const { name, isRunning } = place;
  const saved = place.saved as SavedState | undefined;
  const { port } = plan;
  const peerPort = port + 1;
  const slots = Array.from({ length: plan.brokers }, (): Slot => ({}));
  const machineOf = (id: number): string => (id === 1 ? name : `${name}-${id}`);
  const controller = plan.brokers === 1 ? undefined : { host: `${name}-controller`, port: peerPort };
  // With several brokers, the service's name stands for all of them, so the first one advertises another name.
  const brokers = slots.map((_, i) => ({ host: controller ? `${name}-${i + 1}` : name, port, peerPort }));
  const settings = { ...plan.settings, brokers, controller };
  if (place.isSetup) settings.rareBehaviour = 0;
  const cluster = newCluster(settings, plan.topics);
  if (saved !== undefined) restoreState(cluster, saved);
  const machines: Record<string, ServiceMachine> = Object.fromEntries(
    slots.map((slot, i) => [
      machineOf(i + 1),
      { node, start: (host: ServiceHost) => runBroker(host, cluster, i + 1, slot, saved) },
    ]),
  );
  const names = controller ? { [name]: Object.keys(machines), [`${name}-1`]: name } : {};
  if (controller)
    machines[controller.host] = { node, part: 'controller', start: (host) => startController(host, cluster, peerPort) };
  const servedLog = (id: number, key: string): Log | undefined => {
    const broker = slots[id - 1]?.broker;
    return broker && isRunning(machineOf(id)) && !broker.scheduler.isStopped
      ? broker.partitions.get(key)?.log
      : undefined;
  };
  const replica: ReadReplica = (id, key) => {
    const { disk } = slots[id - 1] as Slot;
    const log = servedLog(id, key);
    return { batches: (log ?? (disk && recoverLog(disk, key)))?.batches ?? [], isServing: log !== undefined };
  };
  return {
    machines,
    names,
    handle: handleOf(name, cluster, replica),
    states: [new ClusterState(cluster, servedLog)],
    save: () => saveState(cluster, replica),
  };
}

function runBroker(host: ServiceHost, cluster: Cluster, id: number, slot: Slot, saved: SavedState | undefined): void {
  const { thread, ctx } = host;
  let isTerminating = false;
  const exit = (): void => void host.after(0, () => thread.exit(0));
  const start = (): void => void (slot.broker = startBroker(machine, cluster, id));
  const machine: BrokerMachine = {
    host,
    disk: (slot.disk = saved === undefined ? ctx.disk : withSavedLogs(ctx.disk, saved)),
    sync(files) {
      const { storage } = systemCallsOf(thread).volume;
      const { op, fails } = deviceOf(storage).fsyncFiles(files, true);
      storage.block(op);
      return !fails;
    },
    halted: () => (isTerminating ? exit() : host.after(RESTART_DELAY, start)),
  };
  thread.machine.uses('kafka', VERSION);
  thread.process.on('SIGTERM', () => {
    isTerminating = true;
    void slot.broker?.shutDown().then(exit);
  });
  start();
}
