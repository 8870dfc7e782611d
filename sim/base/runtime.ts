/** Bun and Deno imitate most of Node, and would otherwise fail with an internal error, or with a false finding. */
import { ConfigError } from './errors.ts';

/** Returns the name of the runtime, if it only imitates Node. */
export const otherRuntime = (): string | undefined =>
  ['Bun', 'Deno'].find((name) => globalThis.process?.versions?.[name.toLowerCase()] !== undefined);

/**
 * `feature` is the part of Orrery that uses Node's internals, such as `async nodes`.
 * @throws ConfigError in Bun and Deno.
 */
export function requireNode(feature: string): void {
  const name = otherRuntime();
  if (name !== undefined)
    throw new ConfigError('runtime', name, `Node 20.19 or later, because ${feature} cannot run in ${name}`);
}

/**
 * Every run needs V8's promise hooks, which Deno has too.
 * @throws ConfigError in Bun.
 */
export function rejectBun(): void {
  if (otherRuntime() === 'Bun') requireNode('Orrery');
}
