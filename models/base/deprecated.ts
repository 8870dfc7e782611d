/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `ComponentRequest`. */
  ComponentRequest as Ask,
  /** @deprecated Use `ComponentResponse`. */
  ComponentResponse as Answer,
  /** @deprecated Use `ComponentProtocol`. */
  ComponentProtocol as AskProtocol,
} from './component-request.ts';
