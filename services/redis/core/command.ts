/** The format of command tables. */
import type { Reply } from '../protocol/reply.ts';
import type { Call } from './call.ts';

/** The arguments after the name and subcommand. The arity guarantees only those that the command requires. */
export type Args = readonly [string, string, string, string, string, string, ...string[]];

export type Handler = (call: Call, args: Args) => Reply;

/** The first position, the last (negative from the end) and the step, or a function of the whole command. */
export type KeyPositions = readonly [number, number, number] | ((words: readonly string[]) => readonly string[]);

/**
 * Commands by lower-case name, such as `get` or `client|list`. The arity counts all words, and is a minimum if it is
 * negative. The flags are those of COMMAND INFO, separated by spaces.
 */
export type CommandTable = Readonly<
  Record<string, readonly [arity: number, flags: string, keys: KeyPositions, run: Handler]>
>;

export interface Command {
  readonly name: string;
  readonly arity: number;
  readonly flags: ReadonlySet<string>;
  readonly keys: KeyPositions;
  readonly run: Handler;
  /** The number of words of the name. */
  readonly depth: number;
}

/** The commands that add to a queue or a channel. */
export const ADDS: RegExp = /^(s?publish|[lr]pushx?|[xz]add)$/;

export const NO_KEYS: KeyPositions = [0, 0, 0];
export const KEY: KeyPositions = [1, 1, 1];
export const TWO_KEYS: KeyPositions = [1, 2, 1];
export const ALL_KEYS: KeyPositions = [1, -1, 1];
export const SUBCOMMAND_KEY: KeyPositions = [2, 2, 1];

/** The keys follow their number, which is at `position`. With `hasDestination`, the first argument is a key too. */
export const keyCountAt =
  (position: number, hasDestination = false): KeyPositions =>
  (words) => [
    ...words.slice(1, hasDestination ? 2 : 1),
    ...words.slice(position + 1, position + 1 + Math.max(0, Number(words[position]) || 0)),
  ];

export function keysOf({ keys }: Pick<Command, 'keys'>, words: readonly string[]): readonly string[] {
  if (typeof keys === 'function') return keys(words);
  const [first, last, step] = keys;
  if (step === 0) return [];
  return words.slice(first, (last < 0 ? words.length + last : last) + 1).filter((_, index) => index % step === 0);
}

const compiled = new WeakMap<CommandTable, readonly Command[]>();

export function commandsOf(table: CommandTable): readonly Command[] {
  const commands =
    compiled.get(table) ??
    Object.entries(table).map(([name, [arity, flags, keys, run]]) => {
      return { name, arity, flags: new Set(flags.match(/\S+/g)), keys, run, depth: name.split('|').length };
    });
  compiled.set(table, commands);
  return commands;
}

export const arityError = (name: string): string => `ERR wrong number of arguments for '${name}' command`;
