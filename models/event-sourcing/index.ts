/**
 * Event sourcing: a store of events with expected versions, commands that are decided by it, and views that follow it.
 *
 * @module orrery/models/event-sourcing
 */
export {
  commandServer,
  type CommandProtocol,
  type CommandServerOptions,
  type CommandServerState,
  type DecidedEvent,
} from './command-server.ts';
export { eventsOf, eventStore, type EventStoreOptions, type EventStoreState } from './event-store.ts';
export { judgeAppend, type AppendVerdict, type ExpectedVersion } from './expected-version.ts';
export type { Fold } from './fold.ts';
export { hasFollowed } from './followed.ts';
export { keyStore, type KeyStoreOptions, type KeyStoreProtocol, type KeyStoreState } from './key-store.ts';
export { latestValues, type LatestValuesOptions } from './latest-values.ts';
export { projection, type ProjectionOptions, type ProjectionProtocol, type ProjectionState } from './projection.ts';
export type { Errand, Reaction, ReactorContext, ReactorState } from './reaction.ts';
export { reactor, type ReactorOptions } from './reactor.ts';
export { seal, unseal, type Personal } from './sealed.ts';
export type { Appended, EventStoreProtocol, NewEvent, StoredEvent } from './stored-event.ts';
export { upcasting, type Upcasts } from './upcasting.ts';
