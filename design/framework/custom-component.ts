/** Custom component types. A design declares one with `uses: { inventory: ./inventory.ts }` and uses it with `type: inventory`. */
import type { NodeOptions, NodeRef } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import type { DownstreamCall } from '../../models/server/server-options.ts';

/** The information that a custom component receives to build one node. */
export interface CustomComponentContext {
  /** The node that is being built. */
  readonly self: NodeRef;
  /** All instances of the component. */
  readonly nodes: readonly NodeRef[];
  /** The component's `calls`, in the form that `server` and `queueWorker` accept. */
  readonly calls: readonly DownstreamCall[];
  /** The value of the component's `with` field. */
  readonly options: unknown;
}

/** Builds one node of a custom component. If other components call it, its actor must handle `ask` requests. */
export type CustomComponent = (context: CustomComponentContext) => NodeOptions<never, ComponentProtocol>;

/**
 * Defines a custom component type for YAML designs. Make the result the default export of a module that the design lists under `uses`.
 *
 * @example
 * ```ts
 * export default defineComponent(({ calls }) => serverNode({ calls }));
 * ```
 */
export const defineComponent = <S, P>(build: (context: CustomComponentContext) => NodeOptions<S, P>): CustomComponent =>
  build as unknown as CustomComponent;
