/** Node's `tls` and `https`. */
import { bindingOf } from '../realm/internals.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { DefaultRoots } from './roots.ts';
import { secureContextClass } from './secure-context.ts';
import { tlsBinding } from './tls-binding.ts';

/** Returns both features. Node keeps TLS contexts and trusted roots in the `crypto` binding, so TLS extends it. */
export const withTls = (thread: Thread, crypto: Feature): readonly Feature[] => [crypto, tlsFeature(thread, crypto)];

const tlsFeature = (thread: Thread, crypto: Feature): Feature => ({
  bindings: {
    tls_wrap: () => tlsBinding(thread),
    crypto() {
      const roots = new DefaultRoots(thread);
      const own = { ...roots.binding, SecureContext: secureContextClass(thread, roots) };
      const base = crypto.bindings?.['crypto']?.() ?? bindingOf('crypto');
      return Object.create(base, Object.getOwnPropertyDescriptors(own)) as object;
    },
  },
});
