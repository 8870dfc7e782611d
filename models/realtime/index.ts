/**
 * Real-time message delivery by polling, long polling, server-sent events or WebSockets. A `messageFeed` stores
 * messages, each `pushGateway` holds connections, each `device` receives messages, and a `connectionDirectory` tracks
 * presence across gateways. The models cover resuming from a position, heartbeats, slow consumers, rejected handshakes,
 * connection draining, durable devices and receipts. An acknowledged message is delivered exactly once and in order to
 * every device that reconnects in time, even if gateways fail. A device that has missed more than the retained history
 * is told so. The models follow Socket.IO's defaults, the HTML standard (`Last-Event-ID`) and Matrix's receipts. There
 * is only one feed and one directory, and no upgrade from polling.
 *
 * @module orrery/models/realtime
 */
export { device, type DeviceOptions, type DeviceState, type ReconnectOptions } from './device.ts';
export {
  connectionDirectory,
  connectionsOf,
  type ConnectionDirectoryOptions,
  type ConnectionDirectoryProtocol,
  type ConnectionDirectoryState,
  type HeldConnection,
} from './directory.ts';
export type { Channels, LiveMessage, Polled, PollProtocol, PollRequest } from './live-messages.ts';
export {
  messageFeed,
  type MessageFeedOptions,
  type MessageFeedProtocol,
  type MessageFeedState,
} from './message-feed.ts';
export {
  pushGateway,
  type Closed,
  type DeviceProtocol,
  type LiveEvent,
  type OpenRequest,
  type PushGatewayOptions,
  type PushGatewayProtocol,
  type PushGatewayState,
} from './push-gateway.ts';
export type { ReceiptOptions } from './receipts.ts';
