/** The SLOs that the language measures in the same way for every component type. */
import type { CallScope, Check, NodeRef } from '../../sim/index.ts';
import { completionTime, type JobSource } from '../checks/completion-time.ts';
import { consumerDelay, type Subscription } from '../checks/consumer-lag.ts';
import { queueDelay, requestQueueDelay } from '../checks/queue-delay.ts';
import { replicationLag } from '../checks/replication-lag.ts';
import type { LatencyTarget } from '../core/value-types.ts';
import { ownWrites, shardsOfSubject, type ComponentCheck, type Subject } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { isReplicaGroup, REPLICAS } from '../framework/replication.ts';
import { consumedBy } from '../framework/routes.ts';
import { componentName, defined, refOf, refsOf, type Topology } from '../framework/site.ts';
import { CORES } from '../framework/standard-fields.ts';

/** A component whose calls are measured, or one of its endpoints. */
export interface Callee extends Subject {
  readonly endpoint?: string | undefined;
}

export const receivesCalls = ({ notCallable, isCache }: ComponentType): boolean =>
  notCallable === undefined || isCache === true;

export const hasRequestQueue = (type: ComponentType): boolean =>
  receivesCalls(type) && type.fields.some(({ key }) => key === CORES.key);

/** Selects the requests to a component. The calls of its replicas, helper nodes, consumers and monitors are left out. */
export function callScopeOf(callee: Callee): CallScope {
  const { component, components, endpoint } = callee;
  const name = componentName(component);
  const isCaller = (one: Component): boolean =>
    one.calls.length > 0 &&
    componentName(one) !== name &&
    one.type.repairTime === undefined &&
    (consumedBy(one) !== name || one.calls.some(({ to }) => to === name));
  const nodesOf = (some: readonly Component[]): readonly NodeRef[] => some.flatMap((one) => refsOf(callee, one.name));
  return {
    nodes: nodesOf(shardsOfSubject(callee)),
    callers: nodesOf([...components.values()].filter(isCaller)),
    ...defined({ endpoint, failover: isReplicaGroup(component) || undefined }),
  };
}

const delayOptions = ({ name, target }: Subject) => ({ ...(target as LatencyTarget), name });

export const requestQueueDelayOf = (callee: Callee): Check =>
  callee.use({ requestQueueDelay }).requestQueueDelay({ ...delayOptions(callee), calls: callScopeOf(callee) });

/** Returns undefined for a component that has no lag. */
export const subscriptionOf = (component: Component, topology: Topology): Subscription | undefined =>
  component.type.lag && { consumers: refsOf(topology, component.name), ...component.type.lag(component, topology) };

const CONSUMER_DELAY: ComponentCheck = {
  sharesTitle: true,
  build: (subject) =>
    subject.use({ consumerDelay }).consumerDelay({
      ...delayOptions(subject),
      ...(subscriptionOf(subject.component, subject) as Subscription),
      ...defined({ clients: subject.clients && refsOf(subject, subject.clients.name) }),
    }),
};

export const consumerDelayOf = ({ lag }: ComponentType): ComponentCheck | undefined => lag && CONSUMER_DELAY;

/** Measures the messages of the client group `subject.clients` that wait in or for `subject.component`. */
export const clientQueueDelayOf = (subject: Subject): Check =>
  subject.component.type.lag !== undefined
    ? CONSUMER_DELAY.build(subject)
    : subject.use({ queueDelay }).queueDelay({
        ...delayOptions(subject),
        queue: refOf(subject, subject.component.name),
        clients: refsOf(subject, (subject.clients as Component).name),
      });

/** The events of a window have no job of their own, so their end cannot be observed. */
const finishesMessages = ({ lag, window }: ComponentType): boolean => lag !== undefined && window === undefined;

/** Returns the jobs of a queue or a consumer, or those that one client group causes. Undefined for any other component. */
export function jobSourceOf(component: Component, topology: Topology, clients?: Component): JobSource | undefined {
  const isQueue = component.type.checks?.['completion time'] !== undefined;
  if (!isQueue && !finishesMessages(component.type)) return undefined;
  return {
    of: subscriptionOf(component, topology) ?? refOf(topology, component.name),
    ...defined({ clients: clients && refsOf(topology, clients.name) }),
  };
}

const completionTimeCheck = (subject: Subject): Check =>
  subject.use({ completionTime }).completionTime({
    ...delayOptions(subject),
    ...(jobSourceOf(subject.component, subject, subject.clients) as JobSource),
  });

const CONSUMER_COMPLETION: ComponentCheck = { sharesTitle: true, build: completionTimeCheck };

export const consumerCompletionOf = (type: ComponentType): ComponentCheck | undefined =>
  finishesMessages(type) ? CONSUMER_COMPLETION : undefined;

const REPLICATION_LAG: ComponentCheck = {
  requires: REPLICAS,
  traffic: ownWrites,
  build: (subject) =>
    subject.use({ replicationLag }).replicationLag({
      ...delayOptions(subject),
      groups: shardsOfSubject(subject).map(({ name }) => refsOf(subject, name)),
    }),
};

export const replicationLagOf = ({ fields }: ComponentType): ComponentCheck | undefined =>
  fields.includes(REPLICAS) ? REPLICATION_LAG : undefined;
