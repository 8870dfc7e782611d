/** The default timeouts that are shorter than those of real clients, so that a silent peer costs less than it would. */
import { s, type Micros } from '../../sim/index.ts';
import type { Field } from '../core/field.ts';

export interface DefaultTimeout {
  readonly field: Field;
  /** The timeout that applies while the field is not set. */
  readonly usual: Micros;
  /** The timeout of real clients. */
  readonly realistic: Micros;
  /** The components or companions whose responses it waits for. */
  readonly peers: readonly string[];
}

/** The default of redis-rb, which is among the shortest. Jedis waits for 2 s, and Lettuce for 60 s. */
export const REDIS_TIMEOUT = s(1);

/** The default of OkHttp, which is among the shortest. Go's net/http, gRPC and most database drivers have none. */
export const CLIENT_TIMEOUT = s(10);

/** Describes a timeout field that has a default. */
export const clientTimeout = (
  field: Field<Micros>,
  peers: readonly string[],
  realistic: Micros = CLIENT_TIMEOUT,
): DefaultTimeout => ({ field, usual: field.fallback as Micros, realistic, peers });
