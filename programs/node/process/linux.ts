/** Gives Node's library the constants and the file URLs of Linux, whatever the host's system. */
import { ERRNO, MODE_BITS, OPEN_FLAGS, SIGNALS, UV_ERRORS } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import type { Method } from '../realm/replace.ts';
import { sharedModule } from '../realm/turn.ts';
import type { Exports, Feature } from '../runtime/thread.ts';

const merged = (...parts: object[]): object => Object.assign(Object.create(null), ...parts) as object;

/** As in Node, the constants have no prototype and are read-only. */
function readOnly(...parts: object[]): object {
  const all = merged(...parts);
  for (const name in all) Object.defineProperty(all, name, { writable: false, configurable: false });
  return all;
}

function constantsBinding(): object {
  const given = bindingOf<{ readonly os: object; readonly fs: object }>('constants');
  const fs = Object.entries(given.fs).filter(([name]) => !name.startsWith('O_') || name in OPEN_FLAGS);
  return merged(given, {
    os: merged(given.os, { errno: readOnly(ERRNO), signals: readOnly(SIGNALS) }),
    fs: readOnly(Object.fromEntries(fs), OPEN_FLAGS, MODE_BITS, { UV_FS_O_FILEMAP: 0 }),
  });
}

const UV_CONSTANTS = Object.fromEntries([...UV_ERRORS].map(([number, [name]]) => [`UV_${name}`, number]));

function internalUrl(): Exports {
  const shared = sharedModule('internal/url') as Readonly<Record<string, Method>>;
  const own: Record<string, Method> = { ...shared };
  for (const name of ['pathToFileURL', 'fileURLToPath', 'fileURLToPathBuffer'])
    if (name in shared)
      own[name] = (path, options) => shared[name]?.(path, { windows: Object(options).windows ?? false });
  own['toPathIfFileURL'] = (path) => (shared['isURL']?.(path) ? own['fileURLToPath']?.(path) : path);
  return own;
}

export const linuxFeature = (): Feature => ({
  bindings: { constants: constantsBinding, uv: () => ({ ...bindingOf('uv'), ...UV_CONSTANTS }) },
  modules: { 'internal/url': internalUrl },
});
