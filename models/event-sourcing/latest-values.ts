/** The plainest view of an event store: for each key what was last written to it by `ask`. */
import { checkOptions, type Actor, type OptionFields } from '../../sim/index.ts';
import { projection, type ProjectionOptions, type ProjectionProtocol, type ProjectionState } from './projection.ts';
import { ASKED } from './stored-event.ts';

/** As those of `projection`. */
export type LatestValuesOptions = Pick<ProjectionOptions<unknown>, 'store' | 'gaps' | 'service'>;

const OPTIONS: OptionFields<LatestValuesOptions> = { store: 'the node of an event store', gaps: true, service: true };

/** A `projection` that answers a read as the store would have a moment ago. Throws ConfigError. */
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
    look: (values, key) => values.get(key) ?? null,
  });
}
