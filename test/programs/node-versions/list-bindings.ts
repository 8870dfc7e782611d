/** Prints the members of the native bindings that a feature replaces, and the public modules. It needs NODE_FLAGS. */
import { builtinModules } from 'node:module';
import { featuresOf } from '../../../programs/node/features.ts';
import { bindingOf } from '../../../programs/node/realm/internals.ts';

/** Features use their thread only when they are installed, so any property or call may return anything. */
const anything = new Proxy(() => {}, { get: () => anything, apply: () => anything });

function membersOf(name) {
  let binding;
  try {
    binding = bindingOf(name);
  } catch {
    // This version of Node does not have the binding.
    return [];
  }
  // Constants cannot reach the host, and minor versions add many.
  const members = Object.getOwnPropertyNames(binding).filter((key) => Object(binding[key]) === binding[key]);
  return members.flatMap((key) => {
    const methods = Object.getOwnPropertyNames(binding[key].prototype ?? {});
    return [key, ...methods.filter((one) => !/^(constructor|[A-Z_]+)$/.test(one)).map((one) => `${key}.${one}`)];
  });
}

const replaced = featuresOf(anything, anything).flatMap(({ bindings = {} }) => Object.keys(bindings));
const modules = builtinModules.filter((id) => !id.startsWith('internal/'));
console.log(JSON.stringify({ ...Object.fromEntries(replaced.map((name) => [name, membersOf(name)])), modules }));
