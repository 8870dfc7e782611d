/** Node's `crypto` and Web Crypto. */
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { makeCrypto } from './crypto.ts';

export const cryptoFeature = (thread: Thread): Feature => ({
  modules: { crypto: () => makeCrypto({ loop: thread.loop, random: () => thread.random(), refusal }) },
  install: () => lazyGlobal(thread, 'crypto', () => thread.library('crypto')['webcrypto']),
});
