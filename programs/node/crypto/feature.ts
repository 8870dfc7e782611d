/** Node's own `crypto` and Web Crypto, on a deterministic binding. */
import { bindingOf } from '../realm/internals.ts';
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { cryptoBinding, setFips } from './binding.ts';

/**
 * These modules start no job and stay shared. Native code, `util.types` and `structuredClone` know only one set of key
 * and certificate classes.
 */
const SHARED = /\/(keys|x509|util|webidl|hashnames)$/;

let fresh: readonly string[] | undefined;

function freshModules(): readonly string[] {
  const { builtinIds } = bindingOf<{ readonly builtinIds: readonly string[] }>('builtins');
  return ['crypto', ...builtinIds.filter((id) => id.startsWith('internal/crypto/') && !SHARED.test(id))];
}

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

export const cryptoFeature = (thread: Thread): Feature => ({
  fresh: (fresh ??= freshModules()),
  bindings: { crypto: () => cryptoBinding(thread), constants: constantsBinding },
  loaded: { crypto: (exports) => void Object.assign(exports, { setEngine, setFips }) },
  install() {
    for (const name of ['crypto', 'Crypto', 'SubtleCrypto'])
      lazyGlobal(thread, name, () => thread.library('internal/crypto/webcrypto')[name]);
  },
});
