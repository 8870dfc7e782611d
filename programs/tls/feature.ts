/** Node's `tls` and `https`. */
import { bindingOf } from '../realm/internals.ts';
import { sharedModule } from '../realm/turn.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { DefaultRoots } from './roots.ts';
import { secureContextClass } from './secure-context.ts';
import { tlsBinding } from './tls-binding.ts';

const FRESH = [
  ...['https', 'tls', '_tls_wrap', '_tls_common'],
  ...['wrap', 'common', 'secure-context', 'secure-pair'].map((name) => `internal/tls/${name}`),
];

/** Returns both features. Node keeps TLS contexts and trusted roots in the `crypto` binding, so TLS extends it. */
export const withTls = (thread: Thread, crypto: Feature): readonly Feature[] => [crypto, tlsFeature(thread, crypto)];

const tlsFeature = (thread: Thread, crypto: Feature): Feature => ({
  fresh: FRESH,
  bindings: {
    tls_wrap: () => tlsBinding(thread),
    crypto() {
      const roots = new DefaultRoots(thread);
      const own = { ...roots.binding, SecureContext: secureContextClass(thread, roots) };
      const base = crypto.bindings?.['crypto']?.() ?? bindingOf('crypto');
      return Object.create(base, Object.getOwnPropertyDescriptors(own)) as object;
    },
  },
  modules: {
    'internal/options': () => ({
      ...(sharedModule('internal/options') as object),
      getAllowUnauthorized: allowUnauthorized(thread),
    }),
  },
});

function allowUnauthorized(thread: Thread): () => boolean {
  const process = thread.process as unknown as NodeJS.Process;
  let hasWarned = false;
  return () => {
    if (process.env['NODE_TLS_REJECT_UNAUTHORIZED'] !== '0') return false;
    const effect = 'makes TLS connections and HTTPS requests insecure by disabling certificate verification';
    if (!hasWarned)
      process.emitWarning(`Setting the NODE_TLS_REJECT_UNAUTHORIZED environment variable to '0' ${effect}.`);
    hasWarned = true;
    return true;
  };
}
