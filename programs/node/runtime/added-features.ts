/** Lets a load generator add a feature to the threads of the programs in its run. */
import type { Feature, Thread } from './thread.ts';

export const addedFeatures: WeakMap<object, (thread: Thread) => Feature> = new WeakMap();
