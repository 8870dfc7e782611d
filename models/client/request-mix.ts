/**
 * Operations for whatever stands behind a client, since every part answers `ask`: reads and writes of keys, or things to do. Values
 * written are unique in the whole run, so that a checker knows who read from whom, and each operation has a name that all its attempts share.
 */
import { checkOptions, shareOf, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { namesOfKeys } from './kv-operations.ts';
import type { ClientOptions, RequestOf } from './client.ts';
import { zipf } from './zipf.ts';

export interface RequestMixOptions {
  /** Names of the keys, or how many (`k1`, `k2`, …). Default 1. */
  readonly keys?: number | readonly string[];
  /** Popularity: Zipf's exponent, 0…10, the first key the most popular. Default 0: all alike. */
  readonly skew?: number;
  /** Share of reads, 0…1; the rest are writes. Default 0.5. */
  readonly reads?: number;
  /** Things to do instead of reads and writes: charges, messages. Default false. */
  readonly does?: boolean;
  /** How many people a client stands for, each named in his operations: `shoppers.7-12` is of `shoppers.7`. Default: the client is one. */
  readonly people?: number;
}

const ASKS_OPTIONS: OptionFields<RequestMixOptions> = { keys: true, skew: true, reads: true, does: true, people: true };

/** With more keys, a name is made when its key is sampled. */
const MAX_LISTED_KEYS = 10_000;

/** The part of a client's options that says what it does: `client({ ...asks({ keys: 5 }), target, workload })`. */
export type Asks = Required<Pick<ClientOptions<ComponentProtocol>, 'operation' | 'outcome'>>;

/** The history has `read`, `write` and `do`; the input of the latter is the operation's name. Throws ConfigError. */
export function requestMix(options: RequestMixOptions = {}): Asks {
  checkOptions(options, ASKS_OPTIONS, 'requestMix');
  const { skew = 0, reads = 0.5, does = false, people } = options;
  shareOf(reads, 'requestMix.reads');
  if (people !== undefined) wholeNumber(people, 'requestMix.people');
  const { keys = 1 } = options;
  const names = typeof keys === 'number' && keys > MAX_LISTED_KEYS ? undefined : namesOfKeys(keys, 'requestMix.keys');
  const popularity = zipf(names?.length ?? wholeNumber(keys as number, 'requestMix.keys'), skew);
  const opOf = (u: number): ComponentRequest['op'] => (does ? 'do' : u < reads ? 'read' : 'write');
  return {
    operation(ctx, n, draws): RequestOf<ComponentProtocol> {
      const op = opOf(draws.next());
      const rank = popularity.count === 1 ? 0 : popularity.sample(draws);
      const key = ctx.load.key(names?.[rank] ?? `k${rank + 1}`);
      const who = people === undefined ? '' : `.${Math.floor(draws.next() * people) + 1}`;
      const operation = `${ctx.self.id}${who}-${n}`;
      const payload: ComponentRequest = { op, key, operation, ...(op === 'write' ? { value: operation } : {}) };
      return { message: 'ask', payload, f: op, key, ...(op === 'read' ? {} : { input: operation }) };
    },
    // What was read comes from a store, however many parts stand before it; where there is none, there is nothing to judge.
    outcome: (reply, { f }) => ({
      outcome: 'ok',
      ...(f === 'read' ? { output: (reply as ComponentResponse).value } : {}),
    }),
  };
}
