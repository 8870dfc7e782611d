/** Bun, Deno and older versions of Node would otherwise fail with an internal error, or with a false finding. */
import { ConfigError } from './errors.ts';

export const NODE_VERSION = 26;

const EXPECTED = `Node ${NODE_VERSION} or later`;

/** Returns the name of the runtime, if it only imitates Node. */
export const otherRuntime = (): string | undefined =>
  ['Bun', 'Deno'].find((name) => globalThis.process?.versions?.[name.toLowerCase()] !== undefined);

/**
 * `feature` is the part of Orrery that uses Node's internals, such as `async nodes`.
 * @throws ConfigError in Bun, Deno and older versions of Node.
 */
export function requireNode(feature: string): void {
  const name = otherRuntime();
  if (name !== undefined)
    throw new ConfigError('runtime', name, `${EXPECTED}, because ${feature} cannot run in ${name}`);
  const version = globalThis.process?.versions?.node;
  if (Number.parseInt(version, 10) < NODE_VERSION) throw new ConfigError('runtime', `Node ${version}`, EXPECTED);
}

/**
 * Every run needs V8's promise hooks, which Deno has too.
 * @throws ConfigError in Bun and older versions of Node.
 */
export function checkRuntime(): void {
  if (otherRuntime() !== 'Deno') requireNode('Orrery');
}
