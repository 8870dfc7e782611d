/** Node's own `crypto` and Web Crypto, on a deterministic binding. */
import { clearOpenSslErrors } from '../../os/tls/openssl-errors.ts';
import { bindingOf } from '../realm/internals.ts';
import { replaceMethod } from '../realm/replace.ts';
import { sharedModule } from '../realm/turn.ts';
import { lazyGlobal, type Exports, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { cryptoBinding, setFips } from './binding.ts';
import type { CryptoHost } from './jobs.ts';

const KEYS = 'internal/crypto/keys';

/** The module `crypto` defines a property on its constants, so each thread needs a copy of them. */
function constantsBinding(): object {
  const constants = bindingOf<{ readonly crypto: object }>('constants');
  let copy: object | undefined;
  return {
    ...constants,
    get crypto() {
      return (copy ??= Object.assign(Object.create(null) as object, constants.crypto));
    },
  };
}

function setEngine(): never {
  throw refusal('crypto.setEngine', "use OpenSSL's built-in algorithms");
}

/** OpenSSL would load a key that is given as a URL from the host's files or devices. */
function keysWithoutStores(): Exports {
  const keys = { ...(sharedModule(KEYS) as Exports) };
  const { isURL } = sharedModule('internal/url') as { isURL(value: unknown): boolean };
  for (const name of ['createPrivateKey', 'preparePrivateKey', 'prepareAsymmetricKey'])
    replaceMethod(keys, name, (original) => (key: { readonly key?: unknown } | undefined, ...rest: unknown[]) => {
      if (isURL(key) || isURL(key?.key)) throw refusal('loading a key from a URL', 'read it with fs.readFileSync');
      return original(key, ...rest);
    });
  return keys;
}

export const cryptoModules = (thread: CryptoHost): Feature => ({
  bindings: {
    crypto() {
      clearOpenSslErrors();
      return cryptoBinding(thread);
    },
    constants: constantsBinding,
  },
  modules: { [KEYS]: () => ('kKeyFormatStore' in bindingOf('crypto') ? keysWithoutStores() : sharedModule(KEYS)) },
  loaded: { crypto: (exports) => void Object.assign(exports, { setEngine, setFips }) },
});

export const cryptoFeature = (thread: Thread): Feature => ({
  ...cryptoModules(thread),
  install() {
    for (const name of ['crypto', 'Crypto', 'SubtleCrypto'])
      lazyGlobal(thread, name, () => thread.library('internal/crypto/webcrypto')[name]);
  },
});
