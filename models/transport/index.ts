/**
 * A TCP-like reliable stream over datagrams, with streaming RPC on top. `StreamHost` provides congestion control, flow
 * control (backpressure) and a closing handshake. `RpcHost` runs gRPC-style calls over one shared connection or one
 * connection per call. `messageSender` and `messageReceiver` are applications that use either streams or datagrams.
 * Within one connection, every message arrives exactly once and in order, or the connection is reset. The stream
 * follows RFC 9293, 5681, 6298 and 6582. Sequence numbers count messages instead of bytes, and there are no selective
 * acknowledgements.
 *
 * @module orrery/models/transport
 */
export type { MessageProtocol, MessageRef, NumberedMessage } from './message-protocol.ts';
export { messageReceiver, type MessageReceiverState } from './message-receiver.ts';
export { messageSender, type MessageSenderOptions, type MessageSenderState } from './message-sender.ts';
export { STREAM_TIMER, StreamHost, type HasStreams, type StreamEvent } from './stream-host.ts';
export type { Segment, StreamOptions, StreamProtocol, StreamRef, StreamState } from './stream-state.ts';
export { initialRpcState, RpcHost, type HasCalls, type RpcEvent, type RpcOptions } from './streaming-rpc.ts';
