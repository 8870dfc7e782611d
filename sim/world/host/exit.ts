/** The functions that would end the host's process, and with it the test or the command that has started the run. */
import type { Owner, Replacement } from './functions.ts';
import type { SimulatedHost } from './simulated-host.ts';

/** The message is a part of the name of the violated check, which repros and known findings store. */
export const exitError = (call: string): Error => new Error(`${call} would end the other scenarios too`);

/** Returns the error that unwinds the caller's stack. A node that catches it still fails the run. */
export function endProcess({ node, world }: SimulatedHost, name: string, code: unknown): Error {
  const call = `process.${name}(${typeof code === 'number' ? code : ''})`;
  if (node?.eventLoop !== undefined) return node.eventLoop.process.exit(call, code);
  const error = exitError(call);
  if (node !== undefined)
    world.later(node, () => {
      throw error;
    });
  return error;
}

const ending = (name: string): Replacement => ({
  call(host, [code]): never {
    throw endProcess(host, name, code);
  },
});

/** Only an async node has a process id of its own. */
const kill: Replacement = {
  call(host, args, original, self) {
    const [pid, signal = 'SIGTERM'] = args;
    const loop = host.node?.eventLoop;
    return loop === undefined ? Reflect.apply(original, self, args) : loop.process.kill(pid, signal);
  },
};

const replacements = { exit: ending('exit'), abort: ending('abort'), kill };

/** Under Jest, the module and the global can be two objects. */
export const EXITS: readonly Owner[] = [
  { path: ['node:process'], replacements },
  { path: ['process'], replacements },
];
