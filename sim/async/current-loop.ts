/**
 * The loop whose turn it is. Unlike the engine's current node, it is never set while Orrery's own code cleans up after an
 * exception.
 */
import type { NodeLoop } from './node-loop.ts';

let current: NodeLoop | undefined;

export const currentLoop = (): NodeLoop | undefined => current;

export const setCurrentLoop = (loop: NodeLoop | undefined): void => void (current = loop);
