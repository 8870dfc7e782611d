/** The checks that a YAML design can list under `promises`. */
import { field, type Fields } from './field.ts';
import { objective, oneOf, soon } from './words.ts';

export const PROMISES: Fields = {
  latency: field(objective, 'requests that are answered, and in time'),
  recovery: field(soon, '90% of what was done before the first fault is done again so soon after the last one'),
  writes: field(oneOf('never lost'), 'what a store has acknowledged'),
  reads: field(oneOf('never stale'), 'a read sees the last write that was acknowledged (linearizable)'),
  messages: field(oneOf('never lost'), 'what a queue has acknowledged'),
  payments: field(oneOf('charged once'), 'each order'),
  effects: field(
    oneOf('once each'),
    'what clients were told is done, at endpoints, couriers, processors and workers with an inbox, by the end of the run',
  ),
  windows: field(oneOf('each event once'), 'in the results, by the end of the run'),
  pages: field(oneOf('each row once'), 'of those that were there while a list was read'),
  locks: field(oneOf('one holder at a time'), 'nobody writes after a later holder of the lock has written'),
};
