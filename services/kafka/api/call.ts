/** What the handlers of client requests have in common. */
import type { Broker } from '../broker/broker.ts';
import type { Coordinators } from '../coordinators/coordinators.ts';
import type { Client } from '../coordinators/group.ts';
import type { ApiName, Request, Response } from '../protocol/apis.ts';

export interface Call extends Client {
  readonly broker: Broker;
  readonly coordinators: Coordinators;
  /** Reports that the request is blocked. */
  waits(reason: string): void;
  /** Reports what Orrery cannot simulate. */
  gap(reason: string): void;
}

export type Handlers<N extends ApiName> = {
  readonly [K in N]: (request: Request<K>, call: Call) => Response<K> | Promise<Response<K>>;
};

interface Topic<P> {
  readonly name: string;
  readonly partitions: readonly P[];
}

type Indexed = number | { readonly index: number };

/** Returns the topics of a response, with a result for each partition of the request. */
export const mapPartitions = <P extends Indexed, R extends object>(
  topics: readonly Topic<P>[],
  resultOf: (partition: P, topic: string) => R,
): Topic<R & { readonly index: number }>[] =>
  topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((one) => ({ index: typeof one === 'number' ? one : one.index, ...resultOf(one, name) })),
  }));

/** Like `mapPartitions`, for results that take time. All partitions are handled concurrently. */
export const awaitPartitions = <P extends { readonly index: number }, R extends object>(
  topics: readonly Topic<P>[],
  resultOf: (partition: P, topic: string) => Promise<R>,
): Promise<Topic<R & { readonly index: number }>[]> =>
  Promise.all(
    topics.map(async ({ name, partitions }) => ({
      name,
      partitions: await Promise.all(
        partitions.map(async (one) => ({ index: one.index, ...(await resultOf(one, name)) })),
      ),
    })),
  );
