/** A workload of devices that record events and send each after a delay. */
import { checkOptions, compile, exponential, ms, type Distribution, type OptionFields } from '../../sim/index.ts';
import type { ClientOptions, RequestOf } from '../client/client.ts';
import { namesOfKeys } from '../client/kv-operations.ts';
import type { EventSourceProtocol } from './stream-protocol.ts';

export interface RecordedEventsOptions {
  /**
   * The names of the keys, or their number (for `k1`, `k2`, …).
   * @defaultValue `1`
   */
  readonly keys?: number | readonly string[];
  /**
   * The time from an event until it is sent, on the sender's clock.
   * @defaultValue Exponential with a mean of 20 ms.
   */
  readonly delay?: Distribution;
}

const OPTIONS: OptionFields<RecordedEventsOptions> = { keys: true, delay: true };

/** The client options that `recordedEvents` returns. */
export type RecordedEvents = Required<Pick<ClientOptions<EventSourceProtocol>, 'operation'>>;

/**
 * Creates client operations that send delayed, timestamped events with values from 1 to 9. Use it as
 * `client({ ...recordedEvents({ keys: 5 }), target, workload })`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function recordedEvents(options: RecordedEventsOptions = {}): RecordedEvents {
  checkOptions(options, OPTIONS, 'recordedEvents');
  const keys = namesOfKeys(options.keys ?? 1, 'recordedEvents.keys');
  const delay = compile(options.delay ?? exponential({ mean: ms(20) }), 'recordedEvents.delay');
  return {
    operation(ctx, n, draws): RequestOf<EventSourceProtocol> {
      const key = ctx.load.key(keys[Math.floor(draws.next() * keys.length)] as string);
      const value = 1 + Math.floor(draws.next() * 9);
      const time = Math.max(0, Math.round(ctx.clock.wall - delay.sample(draws)));
      const id = `${ctx.self.id}-${n}`;
      return { message: 'record', payload: { id, key, time, value }, f: 'record', key, input: id };
    },
  };
}
