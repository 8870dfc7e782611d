/** The interface of a service: a node that Maelstrom provides, and that the nodes under test may call. */
import type { RandomStream } from '../../../sim/index.ts';
import type { Body } from '../protocol/message.ts';

/** A service during one run. */
export interface MaelstromService {
  /**
   * Handles a request from the node `src` at once, and returns the reply, to which the caller adds `in_reply_to`. As in
   * Maelstrom, a message of an unknown type gets no reply.
   */
  handle(src: string, request: Body): Body | undefined;
}

/** Creates a service with an empty state. A weakly consistent service takes its choices from `random`. */
export type ServiceFactory = (random: RandomStream) => MaelstromService;
