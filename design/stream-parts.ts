/** Builders of the parts that work on what flows by: streams with their windows, and partitioned logs with their processors. */
import { constant, ms, type Distribution, type Micros, type NodeRef } from '../sim/index.ts';
import { partitionsOf } from '../models/log/cluster-metadata.ts';
import type { Windowing } from '../models/streaming/windowing.ts';
import type { ComponentDesign } from './language/topology.ts';
import type { Models } from './models.ts';
import { node, nodesNamed, valueOf, type Builder, type Site } from './framework/calls.ts';

/** The form has checked what kind they are. */
const all = (site: Site, name: string): readonly NodeRef<never>[] =>
  nodesNamed(site, name) as readonly NodeRef<never>[];
const one = (site: Site, name: string): NodeRef<never> => all(site, name)[0] as NodeRef<never>;

/** The part that it follows, or that it has come with. */
export const followed = (part: ComponentDesign): string => valueOf<string>(part, 'follows') as string;
const ownerOf = (part: ComponentDesign, { parts }: Site): ComponentDesign =>
  parts.get(valueOf<string>(part, 'owner') as string) as ComponentDesign;

/** Of a part that is `windows`. */
export function windowingOf(part: ComponentDesign, use: Models): Windowing {
  const size = valueOf<Micros>(part, 'size') as Micros;
  if (valueOf<boolean>(part, 'sessions') === true) return use.sessionWindows(size);
  const every = valueOf<Micros>(part, 'slides');
  return every === undefined ? use.tumblingWindows(size) : use.slidingWindows(size, every);
}

/** Of a log, or of the answers of a processor: each has a topic under its own name. */
export const topicOf = (part: ComponentDesign): readonly string[] =>
  partitionsOf(part.name, valueOf<number>(part, 'partitions') ?? 2);

function clusterOf(member: ComponentDesign, site: Site) {
  const log = ownerOf(member, site);
  const processors = [...site.parts.values()].filter((part) => followed(part) === log.name);
  return { brokers: all(site, `${log.name}.brokers`), partitions: [log, ...processors].flatMap(topicOf) };
}

export const STREAM_PARTS: Readonly<Record<string, Builder>> = {
  stream: (part, { use }) => node({ actor: use.eventSource({ idleAfter: valueOf<Micros>(part, 'idle') ?? ms(200) }) }),
  'stream.checkpoints'(part, site) {
    const stream = ownerOf(part, site);
    const every = valueOf<Micros>(stream, 'checkpoints') ?? ms(500);
    return node({ actor: site.use.checkpointCoordinator({ sources: all(site, stream.name), every }) });
  },
  windows: (part, site, nth) =>
    node({
      actor: site.use.windowWorker({
        sources: all(site, followed(part)),
        sink: one(site, `${part.name}.results`),
        windowing: windowingOf(part, site.use),
        lateness: valueOf<Micros>(part, 'lateness') ?? 0,
        answers: valueOf<string>(part, 'answers') === 'at once' ? 'at-once' : 'with-checkpoint',
        part: nth + 1,
        parts: all(site, part.name).length,
      }),
    }),
  'windows.results': (part, site) =>
    node({ actor: site.use.resultSink({ workers: all(site, ownerOf(part, site).name).length }) }),
  log: (part, site) =>
    node({ actor: site.use.logPublisher({ brokers: all(site, `${part.name}.brokers`), partitions: topicOf(part) }) }),
  'log.controller': (part, site) => node({ actor: site.use.logController({ ...clusterOf(part, site), minInSync: 2 }) }),
  'log.brokers': (part, site) =>
    node({
      actor: site.use.logBroker({
        ...clusterOf(part, site),
        controller: one(site, `${ownerOf(part, site).name}.controller`),
      }),
    }),
  'log.groups'(part, site) {
    const log = ownerOf(part, site);
    return node({ actor: site.use.groupCoordinator({ topics: { [log.name]: topicOf(log).length } }) });
  },
  'log.transactions'(part, site) {
    const { name } = ownerOf(part, site);
    return node({
      actor: site.use.transactionCoordinator({
        brokers: all(site, `${name}.brokers`),
        groups: one(site, `${name}.groups`),
      }),
    });
  },
  processor(part, site) {
    const log = followed(part);
    const commit = valueOf<'together' | 'before' | 'after'>(part, 'commits') ?? 'together';
    const work = valueOf<Distribution>(part, 'work') ?? constant(ms(1));
    return node({
      // Each partition has a thread of its own.
      cpu: { servers: topicOf(site.parts.get(log) as ComponentDesign).length },
      actor: site.use.logProcessor({
        brokers: all(site, `${log}.brokers`),
        coordinator: one(site, `${log}.groups`),
        group: part.name,
        topics: [log],
        output: topicOf(part),
        work,
        usesCpu: true,
        ...(commit === 'together' ? { transactions: one(site, `${log}.transactions`) } : { commit }),
      }),
    });
  },
};
