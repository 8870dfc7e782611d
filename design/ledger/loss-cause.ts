/** The reason why acknowledged work was lost. */

export interface LossCause {
  /** Identifies the cause in `orrery.known.yaml`, so it must not change. It names components, and not their instances. */
  readonly key: string;
  /** Completes "N are lost: …". */
  readonly text: string;
}

/** Returns the name of a node without the number of its instance. */
export const withoutInstance = (node: string): string => node.replaceAll(/\.\d+(?=\.|$)/g, '');

export const lossCause = (kind: string, node: string, text: string): LossCause => ({
  key: `${kind} ${withoutInstance(node)}`,
  text,
});
