/** Node's `tls` and `https`. */
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';

function refuse(): never {
  throw refusal('TLS', 'use http: or a plain socket between the machines');
}

export const tlsFeature = (_thread: Thread): Feature => ({
  fresh: ['https', 'tls', '_tls_wrap', '_tls_common'],
  loaded: { tls: (tls) => void Object.assign(tls, { connect: refuse, createServer: refuse }) },
});
