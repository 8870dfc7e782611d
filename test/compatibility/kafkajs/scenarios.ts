/** Scenarios with kafkajs. The check `state` is always violated, and its message is the final state as JSON. */
import { finalState, kafka } from '../../../entries/programs.ts';

const FAST = { brokerSessionTimeout: '2s', replicaLagTime: '3s', initialRebalanceDelay: '0s' };
const REPLICATED = { ...FAST, brokers: 3, minInSyncReplicas: 2 };
const LOSES_CACHE = { disk: { crashKeeps: 'nothing' } };
const node = { supervisor: { first: '500ms', max: '1s' } };

const producer = (options) => ({ main: 'producer.cjs', args: [JSON.stringify(options)] });
const scenario =
  (options, programs, topic = 'orders') =>
  () => ({
    programs: { kafka: kafka(options), ...programs },
    checks: ({ kafka: cluster }) => [
      finalState('state', () =>
        JSON.stringify({
          records: cluster.records(topic),
          offsets: cluster.offsets('orders'),
          lag: cluster.lag('orders', 'orders'),
        }),
      ),
    ],
  });

export const tourOfOne = scenario(FAST, { app: { main: 'tour.cjs' } }, 'tour');
export const tourOfThree = scenario(REPLICATED, { app: { main: 'tour.cjs' } }, 'tour');

const source = producer({ idempotent: true, partitions: 2 });
const durable = { ...REPLICATED, partitions: 2, fsync: true };
export const pipeline = scenario(durable, {
  source,
  sink: { main: 'consumer.cjs', args: ['orders'], instances: 2, node },
});
export const exactlyOnce = scenario(
  durable,
  { source, copier: { main: 'consumer.cjs', args: ['orders', 'copies'], node } },
  'copies',
);

const writing = (options, settings) =>
  scenario({ ...options, topics: { orders: {} }, node: LOSES_CACHE }, { source: producer(settings) });
export const single = writing(FAST, {});
export const singleWithFsync = writing({ ...FAST, fsync: true }, {});
export const acksOne = writing({ ...FAST, brokers: 3 }, { acks: 1 });
export const acksAll = writing(REPLICATED, {});
export const idempotent = writing(REPLICATED, { idempotent: true });
export const eligible = writing({ ...REPLICATED, eligibleLeaderReplicas: true }, { idempotent: true });
export const clean = writing({ ...FAST, brokers: 2 }, {});
export const unclean = writing({ ...FAST, brokers: 2, uncleanLeaderElection: true }, {});
export const acls = scenario(FAST, { app: { main: 'acls.cjs' } });

const prepared = (options) => () => ({
  ...scenario(
    { ...options, node: LOSES_CACHE },
    { source: producer({ idempotent: true }), sink: { main: 'consumer.cjs', args: ['orders'], node } },
  )(),
  settings: { setup: { main: 'seed.cjs' } },
});
export const preparedOne = prepared({ ...FAST, fsync: true });
export const preparedThree = prepared(REPLICATED);
