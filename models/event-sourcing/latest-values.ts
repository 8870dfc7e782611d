/** The simplest projection of an event store: the last value that `ask` wrote to each key. */
import { checkOptions, type Actor, type OptionFields } from '../../sim/internal.ts';
import { projection, type ProjectionOptions, type ProjectionProtocol, type ProjectionState } from './projection.ts';
import { ASKED } from './stored-event.ts';

/** The options of `latestValues`. They have the same meaning as in `projection`. */
export type LatestValuesOptions = Pick<
  ProjectionOptions<unknown>,
  'store' | 'gaps' | 'lag' | 'timeout' | 'serviceTime'
>;

const OPTIONS: OptionFields<LatestValuesOptions> = {
  store: 'an eventStore node',
  gaps: true,
  lag: true,
  timeout: true,
  serviceTime: true,
};

/**
 * Creates a `projection` that serves the latest value of each key, slightly behind the event store.
 *
 * @throws ConfigError if an option is invalid.
 */
export function latestValues(
  options: LatestValuesOptions,
): Actor<ProjectionState<Map<string, unknown>>, ProjectionProtocol> {
  checkOptions(options, OPTIONS, 'latestValues');
  return projection<Map<string, unknown>>({
    ...options,
    initial: () => new Map(),
    apply(values, { type, stream, data }) {
      if (type === ASKED) values.set(stream, data);
    },
    query: (values, key) => values.get(key) ?? null,
  });
}
