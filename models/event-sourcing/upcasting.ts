/**
 * Upcasting migrates old events to the current schema when they are read, so the log never changes.
 *
 * Each event carries the revision of its data. Each upcaster converts one revision to the next, so a schema change adds
 * one upcaster, and reducers only see the latest schema. Not modelled: upcasters that split an event or change its
 * type.
 */
import { ConfigError, SimulationError } from '../../sim/index.ts';
import type { Fold } from './fold.ts';
import type { StoredEvent } from './stored-event.ts';

/**
 * The upcasters of each event type. Upcaster n converts data from revision n to revision n + 1, and must not modify its
 * input.
 */
export type Upcasts = Readonly<Record<string, readonly ((data: unknown, event: StoredEvent) => unknown)[]>>;

/**
 * Wraps a reducer so that every event is upcast to the latest revision before it is applied.
 *
 * @throws ConfigError if the upcasters are not lists of functions.
 */
export function upcasting<V>(upcasts: Upcasts, { initial, apply }: Fold<V>): Fold<V> {
  const known = new Map(Object.entries(upcasts));
  for (const [type, steps] of known) {
    if (!Array.isArray(steps)) throw new ConfigError(`upcasting.${type}`, steps, 'a list of functions');
    for (const [i, step] of steps.entries())
      if (typeof step !== 'function')
        throw new ConfigError(`upcasting.${type}[${i}]`, step, 'a function that converts data to the next revision');
  }
  return {
    initial,
    apply(value, event) {
      const steps = known.get(event.type);
      apply(value, steps === undefined ? event : latest(event, steps));
    },
  };
}

function latest(event: StoredEvent, steps: Upcasts[string] & object): StoredEvent {
  const { id, type, revision = 0 } = event;
  if (revision > steps.length)
    throw new SimulationError(
      'revision',
      `event ${id} (${type}) has revision ${revision}, but the reader's upcasts only reach revision ${steps.length}: upgrade readers before writers`,
    );
  const data = steps.slice(revision).reduce((former: unknown, step) => step(former, event), event.data);
  return { ...event, revision: steps.length, data };
}
