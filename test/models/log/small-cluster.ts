/** A replicated log with one topic, `t`, for tests. */
import { constant, type NodeRef } from '../../../sim/index.ts';
import {
  logBroker,
  logController,
  partitionsOf,
  type ControllerRef,
  type LogBrokerOptions,
  type LogBrokerProtocol,
  type LogBrokerState,
  type LogControllerOptions,
  type Replica,
} from '../../../models/index.ts';
import type { DiskOptions } from '../../../sim/world/disk/disk.ts';
import type { World } from '../../../sim/world/world.ts';
import { newWorld } from '../../support/bare-world.ts';

export interface Cluster {
  readonly world: World;
  readonly brokers: readonly NodeRef<LogBrokerProtocol>[];
  replica(name: string, partition?: string): Replica;
}

/** Builds a controller and three brokers, 1 ms apart. Initially b1 leads `t-0`. `disk` is the controller's. */
export function cluster(
  controlled: Partial<LogControllerOptions> = {},
  broker: Partial<LogBrokerOptions> = {},
  count = 1,
  { seed, disk = { fsync: constant(0) } }: { seed?: string | undefined; disk?: DiskOptions } = {},
): Cluster {
  const world = newWorld(seed);
  const partitions = partitionsOf('t', count);
  const brokers = world.refs<LogBrokerProtocol>('b', 3);
  const controller: ControllerRef = world.node('controller', {
    actor: logController({ brokers, partitions, ...controlled }),
    disk,
  });
  for (const ref of brokers) {
    world.node<LogBrokerState, LogBrokerProtocol>(ref, {
      actor: logBroker({ controller, brokers, partitions, ...broker }),
      disk: { fsync: constant(0), crashKeeps: 'nothing' },
    });
  }
  const replica = (name: string, partition = 't-0'): Replica =>
    (world.named(name).state as LogBrokerState).replicas[partition] as Replica;
  return { world, brokers, replica };
}
