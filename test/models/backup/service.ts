/** A configurable test service with two stores, a backup server and clients. */
import {
  constant,
  ms,
  s,
  type Fault,
  type Scenario,
  type Check,
  type Micros,
  type NodeRef,
  defineScenario,
  holds,
} from '../../../sim/index.ts';
import {
  backupServer,
  client,
  closedLoop,
  kvOperations,
  openLoop,
  protectedStore,
  recoveryProxy,
  type ArchiveProtocol,
  type BackupServerOptions,
  type ClientOptions,
  type KvProtocol,
  type ProtectedStoreOptions,
  type ProtectedStoreProtocol,
  type RecoveryProxyOptions,
  type RecoveryProxyProtocol,
} from '../../../models/index.ts';

export interface ServiceOptions {
  readonly store?: Partial<ProtectedStoreOptions>;
  readonly backup?: Partial<BackupServerOptions>;
  readonly proxy?: Partial<RecoveryProxyOptions>;
  readonly keys?: number;
  /**
   * Whether clients only write, each key once, so that every lost write is visible.
   * @defaultValue `false`
   */
  readonly once?: boolean;
  readonly rate?: number;
  /**
   * The time at which a client deletes the first ten keys.
   * @defaultValue Never.
   */
  readonly deletes?: Micros;
  readonly faults?: readonly Fault[];
  readonly checks?: (nodes: Service) => readonly Check[];
}

export interface Service {
  readonly proxy: NodeRef;
  readonly backup: NodeRef;
  readonly stores: readonly NodeRef[];
}

const inserts: Pick<ClientOptions<KvProtocol>, 'operation'> = {
  operation: (_ctx, n) => ({ message: 'put', payload: { key: `k${n}`, value: n }, f: 'write', key: `k${n}`, input: n }),
};

/** A ten-second scenario in which clients write for the first nine seconds. */
export const service = ({ keys = 20, rate = 100, once = false, ...options }: ServiceOptions): Scenario =>
  defineScenario({
    name: 'service',
    question: 'What does the loss of a store cost?',
    duration: s(10),
    recovery: false,
    build({ world }): Service {
      world.links({ transport: 'stream', latency: constant(ms(1)) });
      const proxy = world.ref<RecoveryProxyProtocol>('proxy');
      const backup = world.ref<ArchiveProtocol>('backup');
      const stores = world.refs<ProtectedStoreProtocol>('s', 2);
      world.node(proxy, { actor: recoveryProxy({ stores, ...options.proxy }) });
      world.node(backup, { actor: backupServer({ source: proxy, ...options.backup }), disk: { crashKeeps: 'subset' } });
      for (const store of stores)
        world.node(store, { actor: protectedStore({ backup, source: proxy, ...options.store }) });
      world.node('client', {
        actor: client({
          target: proxy,
          workload: openLoop({ rate, until: s(9) }),
          timeout: s(1),
          ...(once ? inserts : kvOperations({ keys })),
        }),
      });
      if (options.deletes !== undefined)
        world.node('careless', {
          actor: client<KvProtocol>({
            target: proxy,
            workload: closedLoop({ from: options.deletes, operations: 10 }),
            operation: (_ctx, n) => ({ message: 'remove', payload: { key: `k${n}` }, key: `k${n}` }),
          }),
        });
      return { proxy, backup, stores };
    },
    faults: () => options.faults ?? [],
    checks: (built) => options.checks?.(built) ?? [],
    expect: holds(),
  });
