/**
 * Event sourcing and CQRS: an event store, command handlers, projections (read models) and event handlers.
 *
 * `eventStore` keeps streams with expected versions and idempotent appends, as in EventStoreDB. `commandServer` turns
 * commands into events. `projection` builds a view with snapshots, gap tracking as in Axon, and online rebuilds;
 * `latestValues` is the simplest view. `reactor` handles events, so that several services form a choreography.
 * `upcasting` migrates old events on read, and `keyStore` supports crypto-shredding.
 *
 * An acknowledged append survives crashes, a retried append is stored once, and a view applies each event once. A
 * client that passes the position of its write either reads that write or gets `not-yet`, even during a rebuild.
 * Personal data in events is unreadable without the person's key.
 *
 * Not modelled: stream truncation, and competing consumers of one subscription. The encryption is not secure. A view's
 * `lag` is a histogram, not a check.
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
export { checkAppend, type AppendVerdict, type ExpectedVersion } from './expected-version.ts';
export type { Fold } from './fold.ts';
export { hasFollowed } from './subscription-position.ts';
export { keyStore, type KeyStoreOptions, type KeyStoreProtocol, type KeyStoreState } from './key-store.ts';
export { latestValues, type LatestValuesOptions } from './latest-values.ts';
export { projection, type ProjectionOptions, type ProjectionProtocol, type ProjectionState } from './projection.ts';
export type { ReactionTask, Reaction, ReactorContext, ReactorState } from './reaction.ts';
export { reactor, type ReactorOptions } from './reactor.ts';
export { seal, unseal, type Personal } from './encryption.ts';
export type { Appended, EventStoreProtocol, NewEvent, StoredEvent } from './stored-event.ts';
export { upcasting, type Upcasts } from './upcasting.ts';
