/** Node's `http2`. */
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusedModule } from '../runtime/unsupported.ts';

export const http2Feature = (_thread: Thread): Feature => ({
  modules: { http2: () => refusedModule('http2', 'use http') },
});
