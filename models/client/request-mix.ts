/**
 * Generic `ask` operations that work with any component: reads and writes of keys, or side effects. Every written value
 * is unique in the run, so a check can tell which write a read has seen. Each operation has an idempotency key that all
 * its attempts share.
 */
import { checkOptions, ConfigError, checkFraction, wholeNumber } from '../../sim/internal.ts';
import type { OptionFields, RandomSource } from '../../sim/index.ts';
import {
  DECLINED,
  isDeclined,
  type ComponentProtocol,
  type ComponentRequest,
  type ComponentResponse,
} from '../base/component-request.ts';
import { shardIndex, type ShardingRule } from '../hashing/shard-index.ts';
import { namesOfKeys } from './kv-operations.ts';
import type { ClientOptions, RequestOf } from './client.ts';
import { zipf } from './zipf.ts';

export interface RequestMixOptions {
  /**
   * The key names, or the number of keys (`k1`, `k2`, …).
   * @defaultValue `1`
   */
  readonly keys?: number | readonly string[];
  /**
   * The Zipf exponent of key popularity, from 0 to 10. The first key is the most popular.
   * @defaultValue `0`, which is uniform.
   */
  readonly skew?: number;
  /**
   * The fraction of operations that are reads, from 0 to 1. The rest are writes.
   * @defaultValue `0.5`
   */
  readonly reads?: number;
  /**
   * Whether to send `do` operations, such as charges or messages, instead of reads and writes.
   * @defaultValue `false`
   */
  readonly sideEffects?: boolean;
  /**
   * The number of users that the client represents. The idempotency key names the user: `shoppers.7-12` belongs to
   * `shoppers.7`. With `workload`, they are the users of its closed loop.
   * @defaultValue The client is a single user.
   */
  readonly users?: number | 'workload';
  /**
   * The `priority` of every request, as an integer from 0, which is the most important.
   * @defaultValue Requests have no `priority`, which servers treat as 0.
   */
  readonly priority?: number;
  /**
   * The endpoints with their positive weights, such as `[['search', 1], ['home', 4]]`. Each request names one as its
   * `endpoint`.
   * @defaultValue Requests name no endpoint.
   */
  readonly endpoints?: readonly (readonly [name: string, weight: number])[];
  /**
   * The shard names of each sharded component that the requests reach, such as `[['db-1', 'db-2']]`. The history records which of
   * them hold the key of each request, by the hash that a call's `shard` filter uses.
   * @defaultValue None.
   */
  readonly shards?: readonly (readonly string[])[];
  /**
   * How each component of `shards` maps keys to them.
   * @defaultValue `'modulo'` for each.
   */
  readonly sharding?: readonly ShardingRule[];
  /**
   * Whether a read that meets an expected rejection has the output `declined`, as a write does.
   * @defaultValue `false`: its output is `UNKNOWN_VALUE`.
   */
  readonly marksDeclinedReads?: boolean;
  /**
   * Whether a read states as `sinceWrite` how long ago this client's last write of its key succeeded.
   * @defaultValue `false`
   */
  readonly remembersWrites?: boolean;
}

const OPTIONS: OptionFields<RequestMixOptions> = {
  keys: true,
  skew: true,
  reads: true,
  sideEffects: true,
  users: true,
  priority: true,
  endpoints: true,
  shards: true,
  sharding: true,
  marksDeclinedReads: true,
  remembersWrites: true,
};

/** Above this count, key names are generated when sampled instead of in advance. */
const MAX_LISTED_KEYS = 10_000;

/** The client options that define its operations: `client({ ...requestMix({ keys: 5 }), target, workload })`. */
export type RequestMix = Required<Pick<ClientOptions<ComponentProtocol>, 'operation' | 'outcome'>>;

/**
 * Creates a mix of generic requests for a client of any component. The history records `read`, `write` and `do`
 * operations, and the input of a write or `do` is its idempotency key.
 * @throws ConfigError if an option is invalid.
 */
export function requestMix(options: RequestMixOptions = {}): RequestMix {
  checkOptions(options, OPTIONS, 'requestMix');
  const { skew = 0, reads = 0.5, sideEffects = false, users, priority, endpoints } = options;
  checkFraction(reads, 'requestMix.reads');
  if (users !== undefined && users !== 'workload') wholeNumber(users, 'requestMix.users');
  if (priority !== undefined) wholeNumber(priority, 'requestMix.priority', { min: 0 });
  const endpointOf = endpoints && endpointSampler(endpoints);
  const shardsOf = options.shards && shardFinder(options.shards, options.sharding);
  const { keys = 1 } = options;
  const names = typeof keys === 'number' && keys > MAX_LISTED_KEYS ? undefined : namesOfKeys(keys, 'requestMix.keys');
  const popularity = zipf(names?.length ?? wholeNumber(keys as number, 'requestMix.keys'), skew);
  const opOf = (u: number): ComponentRequest['op'] => (sideEffects ? 'do' : u < reads ? 'read' : 'write');
  return {
    operation(ctx, n, draws, intended): RequestOf<ComponentProtocol> {
      const op = opOf(draws.next());
      const rank = popularity.count === 1 ? 0 : popularity.sample(draws);
      const key = ctx.load.key(names?.[rank] ?? `k${rank + 1}`);
      const user = users === 'workload' ? intended.user : users && Math.floor(draws.next() * users);
      const who = user === undefined ? '' : `.${user + 1}`;
      const operation = `${ctx.self.id}${who}-${n}`;
      let payload: ComponentRequest =
        op === 'write' ? { op, key, operation, value: operation } : { op, key, operation };
      if (priority !== undefined) payload = { ...payload, priority };
      if (endpointOf !== undefined) payload = { ...payload, endpoint: endpointOf(draws) };
      const wroteAt = op === 'read' ? ctx.state.wroteAt?.get(key) : undefined;
      if (wroteAt !== undefined) payload = { ...payload, sinceWrite: ctx.clock.monotonic - wroteAt };
      const request: RequestOf<ComponentProtocol> =
        op === 'read'
          ? { message: 'ask', payload, f: op, key }
          : { message: 'ask', payload, f: op, key, input: operation };
      return shardsOf === undefined ? request : Object.assign(request, { shards: shardsOf(key) });
    },
    // A read's value comes from the store at the end of the chain. Without a store it is undefined, and there is
    // nothing to check.
    outcome(reply, { f, key = '' }, ctx) {
      if (options.remembersWrites === true && f === 'write')
        ctx?.update((state) => void (state.wroteAt ??= new Map()).set(key, ctx.clock.monotonic));
      if (isDeclined(reply) && (f !== 'read' || options.marksDeclinedReads)) return { outcome: 'ok', output: DECLINED };
      return f === 'read' ? { outcome: 'ok', output: (reply as ComponentResponse).value } : { outcome: 'ok' };
    },
  };
}

function shardFinder(
  components: NonNullable<RequestMixOptions['shards']>,
  rules: readonly ShardingRule[] = [],
): (key: string) => readonly string[] {
  const isValid = (names: unknown): boolean =>
    Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string');
  if (!Array.isArray(components) || !components.every(isValid))
    throw new ConfigError('requestMix.shards', components, 'a list of shard names for each component');
  const indexes = components.map((names, i) => shardIndex(names.length, rules[i]));
  return (key) => indexes.map((indexOf, i) => components[i][indexOf(key)] as string);
}

function endpointSampler(endpoints: NonNullable<RequestMixOptions['endpoints']>): (draws: RandomSource) => string {
  const isValid = (one: unknown): boolean =>
    Array.isArray(one) && typeof one[0] === 'string' && Number.isFinite(one[1]) && one[1] > 0;
  if (!Array.isArray(endpoints) || endpoints.length === 0 || !endpoints.every(isValid))
    throw new ConfigError('requestMix.endpoints', endpoints, 'at least one pair of a name and a positive weight');
  const total = endpoints.reduce((sum, [, weight]) => sum + weight, 0);
  return (draws) => {
    let left = draws.next() * total;
    const [endpoint] = endpoints.find(([, weight]) => (left -= weight) < 0) ?? endpoints[0];
    return endpoint;
  };
}
