import type { NodeLoop } from './node-loop.ts';

const publicFieldsOf = (instance: object): object => ({ ...instance });

/** Returns the copy of a message or a reply. As with `structuredClone`, a class instance becomes plain data. */
export const copyMessage = <T>({ node }: NodeLoop, value: T): T =>
  typeof value === 'object' ? node.world.guards.copier.copy(value, publicFieldsOf) : value;
