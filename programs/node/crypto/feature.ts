/** Node's own `crypto` and Web Crypto, on a deterministic binding. */
import { clearOpenSslErrors } from '../../os/tls/openssl-errors.ts';
import { bindingOf, modulesBelow } from '../realm/internals.ts';
import { replaceMethod } from '../realm/replace.ts';
import { sharedModule } from '../realm/turn.ts';
import { lazyGlobal, type Exports, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { cryptoBinding, setFips } from './binding.ts';
import type { CryptoHost } from './jobs.ts';

/**
 * These modules start no job and stay shared. Native code, `util.types` and `structuredClone` know only one set of key
 * and certificate classes.
 */
const SHARED = /\/(keys|x509|util|webidl|hashnames)$/;

const KEYS = 'internal/crypto/keys';

let fresh: readonly string[] | undefined;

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
  fresh: (fresh ??= ['crypto', ...modulesBelow('internal/crypto/').filter((id) => !SHARED.test(id))]),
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
