/** The kinds of event. The numbers are part of digests, so never change or reuse one. */
export const EventKind = {
  /** A one-way message arrives: node = to, a = message, b = from. */
  message: 1,
  /** A request arrives: node = to, a = message, b = from, payload = CallOp. */
  request: 2,
  /** A reply arrives: node = caller, b = from, payload = Response. */
  response: 3,
  /** A named timer: node, a = timer. */
  timer: 4,
  /** An event that an operation scheduled for itself: node, a = code, payload = Op. */
  wake: 5,
  /** An engine event that runs no actor's handler: payload = Control. */
  control: 6,
} as const;

/** A scheduled action of the engine, such as a retransmission, the end of a restart, a fault or an NTP poll. */
export interface Control {
  fire(): void;
}
