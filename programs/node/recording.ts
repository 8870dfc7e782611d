/** Attaches a program's recorders to `http` and `fetch`, and the thread's observer to its sockets. */
import type { Feature, Thread } from './runtime/thread.ts';

const OBSERVED = ['net', '_http_agent', 'internal/http2/core'];

export const recordingFeature = (thread: Thread): Feature => ({
  loaded: Object.fromEntries(OBSERVED.map((id) => [id, (exports: unknown) => thread.observer?.loaded(id, exports)])),
  install() {
    const { globals, machine, program } = thread;
    for (const { http, fetch: watch } of program.records) {
      http?.(thread.library('http') as Record<string, unknown>, machine.recorder);
      if (watch === undefined) continue;
      const given = globals['fetch'] as typeof fetch;
      globals['fetch'] = watch(given, machine.recorder);
    }
  },
});
