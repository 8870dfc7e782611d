/** Takes the direction of messages from source code, and gives each consumer group its own queue. */
import { groupByEach } from '../../../project/base/data.ts';
import { anyWord, dashed } from '../../../project/base/products.ts';
import { workloadOf } from '../../../project/base/system.ts';
import { BROKER_API, mentionsTopic, messagingIn, REDIS_API, type Messaging } from '../source/messaging.ts';
import { calleesOf, type Graph, type Service } from './graph.ts';

/** Notes on each program the calls in its own code that publish or consume, and connects it to their broker. */
export function readMessaging(graph: Graph): void {
  const programs = graph.withRole('app', 'worker').filter(({ code }) => code?.isShared === false);
  const brokers = graph.withRole('broker');
  const onRedis = new Map(programs.map((one) => [one, messagingIn(one.code?.files ?? [], REDIS_API)]));
  const callersOf = graph.callers();
  // A list or channel that only one service uses is part of its data.
  const isQueue = (redis: Service): boolean =>
    callersOf(redis).some(
      (from) => onRedis.get(from)?.publishes && callersOf(redis).some((to) => to !== from && onRedis.get(to)?.consumes),
    );
  const queues = graph.withRole('redis').filter(isQueue);
  for (const program of programs) {
    const onBroker = messagingIn(program.code?.files ?? [], BROKER_API);
    const known = calleesOf(program).filter(({ role }) => role === 'broker');
    const candidates = known.length > 0 ? known : brokers;
    const options: readonly (readonly [Service | undefined, Messaging | undefined])[] = [
      [candidates.length === 1 ? candidates[0] : undefined, onBroker],
      [calleesOf(program).find((one) => queues.includes(one)), onRedis.get(program)],
    ];
    for (const [broker, found] of options) {
      const place = found?.publishes ?? found?.consumes;
      if (broker === undefined || found === undefined || place === undefined || program.messaging !== undefined)
        continue;
      program.messaging = { ...found, broker };
      program.calls.set(broker, { evidence: 'address', reason: place });
    }
  }
}

/** A consumer that also receives requests becomes two components, because a server cannot consume. */
export function separateConsumers(graph: Graph): void {
  const callersOf = graph.callers();
  for (const service of graph.withRole('app').filter(({ messaging }) => messaging?.consumes !== undefined)) {
    if (!graph.entries.has(service) && callersOf(service).length === 0) {
      service.role = 'worker';
      continue;
    }
    const { workload, messaging, code } = service;
    const worker = graph.add({ ...workload, name: `${service.name}-consumer`, guesses: [] }, 'worker', [
      `the part of ${service.name} that consumes messages, with the same calls`,
    ]);
    Object.assign(worker, { messaging, code, partOf: service });
    for (const [callee, call] of service.calls) worker.calls.set(callee, { ...call });
    if (messaging !== undefined && messaging.publishes === undefined) service.calls.delete(messaging.broker);
  }
}

/** Brokers on which every subscriber or consumer group receives every message. */
const BROADCASTING = anyWord('kafka redpanda pulsar nats nsqd? mosquitto emqx rocketmq');
const MAX_GROUPS = 50;

/** Returns a key that is the same for workers that compete for messages. Different programs never share their jobs. */
function groupOf({ workload }: Service, broker: Service): string {
  const { command, environment, code } = workload;
  if (!BROADCASTING.test(dashed(`${broker.workload.image} ${broker.name}`))) return code;
  const flag = /--(?:consumer-)?group(?:[-.]id)?[= ](\S+)/.exec(command)?.[1];
  const variable = [...environment].find(([key]) => /(?:CONSUMER|KAFKA)_GROUP$|GROUP_?ID$/i.test(key))?.[1];
  return flag ?? variable ?? `${code} ${command}`;
}

const KAFKA = anyWord('kafka redpanda');

/** Returns whether each group of a Kafka cluster is one program, and reads the messages of all other callers. */
function isOneTopic(broker: Service, groups: readonly (readonly Service[])[], callers: readonly Service[]): boolean {
  const workers = groups.flat();
  const producers = callers.filter((one) => !workers.includes(one));
  const readsAll = (members: readonly Service[]): boolean => {
    const own = producersFor(members, callers);
    return members.length === 1 && own.length === producers.length && own.every((one) => producers.includes(one));
  };
  return KAFKA.test(dashed(broker.workload.image)) && producers.length > 0 && groups.every(readsAll);
}

/**
 * Makes a broker that has several consumer groups a log, or else replaces it with one queue for each group, to all of which
 * the producers publish.
 */
export function separateGroups(graph: Graph): void {
  const callersOf = graph.callers();
  for (const [broker, workers] of groupByEach(graph.services, ({ queue }) => (queue === undefined ? [] : [queue]))) {
    const groups = [...groupByEach(workers, (one) => [groupOf(one, broker)]).values()];
    const producers = callersOf(broker);
    if (groups.length === 1 || groups.length > MAX_GROUPS) {
      for (const worker of workers) worker.calls.delete(broker);
      if (workers.length > 1)
        broker.guesses.push(
          'its workers compete for the same messages; use one queue for each topic or consumer group',
        );
      continue;
    }
    if (isOneTopic(broker, groups, producers)) {
      for (const worker of workers) worker.calls.delete(broker);
      broker.isLog = true;
      continue;
    }
    for (const members of groups) {
      const { name } = members[0]?.partOf ?? members[0] ?? broker;
      const queue = graph.add(workloadOf(`${broker.name}-${name}`), 'broker', [
        `the messages on ${broker.name} for ${name}; to fail ${broker.name}, fail all its queues`,
      ]);
      for (const member of members) member.queue = queue;
      for (const producer of producersFor(members, producers))
        producer.calls.set(queue, { evidence: 'address', reason: '', ...producer.calls.get(broker) });
    }
    graph.remove([broker], () => undefined);
  }
}

/** Prefers the producers whose code names a topic of the group. */
function producersFor(members: readonly Service[], producers: readonly Service[]): readonly Service[] {
  const others = producers.filter((one) => members.every((member) => one !== member && one !== member.partOf));
  const topics = members.flatMap(({ messaging }) => messaging?.topics ?? []);
  const named = others.filter(({ code }) => mentionsTopic(code?.files ?? [], topics));
  if (named.length > 0) return named;
  // A service can also queue work for itself.
  return others.length > 0 ? others : producers.filter((one) => !members.includes(one));
}
