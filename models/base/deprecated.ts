/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `ComponentRequest`. */
  ComponentRequest as Ask,
} from './component-request.ts';
export type {
  /** @deprecated Use `ComponentResponse`. */
  ComponentResponse as Answer,
} from './component-request.ts';
export type {
  /** @deprecated Use `ComponentProtocol`. */
  ComponentProtocol as AskProtocol,
} from './component-request.ts';
