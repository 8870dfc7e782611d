/**
 * What any part can be asked, so that any part can stand before any other: clients, balancers, limiters, servers, stores, queues, payments
 * and lock services speak it, each beside the protocol of its own.
 *
 * An operation keeps its name on its whole way, however often it is sent: by that stores, queues and payments recognise a retry. Answers
 * travel back through every part, so that what a store promises can be judged where the client is.
 */
import type { ServiceRequest } from './service-protocol.ts';

export interface ComponentRequest extends ServiceRequest {
  /** `do`: something takes effect, once for each operation, where nothing is stored under a key. */
  readonly op: 'read' | 'write' | 'do';
  /** What a write writes. */
  readonly value?: string | number;
  /** Names the operation for ever: all attempts have the same. */
  readonly operation?: string;
  /** Of the lock under which it is asked: a store that checks tokens refuses those of earlier holders. */
  readonly token?: number;
}

export interface ComponentResponse {
  /** Who answered. */
  readonly by: string;
  /** What was read; null: it has never been written. Absent when nothing was read. */
  readonly value?: unknown;
}

export interface ComponentProtocol {
  ask(ask: ComponentRequest): ComponentResponse;
}
