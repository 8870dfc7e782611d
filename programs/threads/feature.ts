/** Node's `worker_threads`. */
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusedModule } from '../runtime/unsupported.ts';

export const threadsFeature = (_thread: Thread): Feature => ({
  modules: { worker_threads: () => refusedModule('worker_threads', 'run it as a separate machine') },
});
