/** All APIs that the brokers know. */
import { ADMIN_APIS, CONNECTION_APIS } from './admin-apis.ts';
import { GROUP_APIS, TRANSACTION_APIS } from './coordinator-apis.ts';
import { RECORD_APIS } from './record-apis.ts';
import type { Draft } from './schema.ts';

export const APIS = { ...CONNECTION_APIS, ...RECORD_APIS, ...GROUP_APIS, ...TRANSACTION_APIS, ...ADMIN_APIS };

export type ApiName = keyof typeof APIS;
export type Request<N extends ApiName> = (typeof APIS)[N]['request']['fallback'];
export type Response<N extends ApiName> = Draft<(typeof APIS)[N]['response']['fallback']>;

/** The names by key. */
export const API_NAMES: ReadonlyMap<number, ApiName> = new Map(
  Object.entries(APIS).map(([name, { key }]) => [key, name as ApiName]),
);

/**
 * Kafka's APIs that are not simulated, by key, with their highest versions. They are advertised, because a client would
 * otherwise fail by itself, and the broker could not report the gap.
 */
export const MISSING_APIS: Readonly<Record<number, readonly [name: string, max: number]>> = {
  27: ['WriteTxnMarkers', 1],
  29: ['DescribeAcls', 3],
  30: ['CreateAcls', 3],
  31: ['DeleteAcls', 3],
  34: ['AlterReplicaLogDirs', 2],
  35: ['DescribeLogDirs', 4],
  43: ['ElectLeaders', 2],
  45: ['AlterPartitionReassignments', 0],
  46: ['ListPartitionReassignments', 0],
  47: ['OffsetDelete', 0],
  48: ['DescribeClientQuotas', 1],
  49: ['AlterClientQuotas', 1],
  50: ['DescribeUserScramCredentials', 0],
  51: ['AlterUserScramCredentials', 0],
  55: ['DescribeQuorum', 2],
  61: ['DescribeProducers', 0],
  65: ['DescribeTransactions', 0],
  66: ['ListTransactions', 1],
  68: ['ConsumerGroupHeartbeat', 0],
};
