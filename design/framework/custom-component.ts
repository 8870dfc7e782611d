/** A part that a user writes in TypeScript and a document names: `uses: { inventory: ./inventory.ts }`, then `is: inventory`. */
import type { NodeOptions, NodeRef } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import type { DownstreamCall } from '../../models/server/server-options.ts';

export interface CustomComponentContext {
  /** The copy that is made. */
  readonly self: NodeRef;
  /** All copies of the part. */
  readonly nodes: readonly NodeRef[];
  /** What the document says that it calls, as `server` and `queueWorker` take it. */
  readonly calls: readonly DownstreamCall[];
  /** What the document says under `with`. */
  readonly options: unknown;
}

/** Makes one node. Its actor answers `ask`, in `flows` or `doors`, if others call it. */
export type CustomComponent = (site: CustomComponentContext) => NodeOptions<never, ComponentProtocol>;

/** For the types: `export default defineComponent(({ calls }) => serverNode({ calls }))`. */
export const defineComponent = <S, P>(make: (site: CustomComponentContext) => NodeOptions<S, P>): CustomComponent =>
  make as unknown as CustomComponent;
