/** Translates Maelstrom's flags into the options of `maelstrom()`, and errors about those options back. */
import { ConfigError } from '../../sim/index.ts';
import type { MaelstromOptions } from '../../programs/maelstrom/options.ts';
import type { MaelstromArguments } from '../args/maelstrom-options.ts';

export type TestOptions = MaelstromOptions & { readonly bin: string };

const listOf = (word: string | undefined): readonly string[] | undefined =>
  word
    ?.split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');

const numberIfNumeric = (word: string | undefined): string | number | undefined =>
  word === undefined || word.trim() === '' || Number.isNaN(Number(word)) ? word : Number(word);

/** Returns only the options that were given. `maelstrom()` validates them. */
export function testOptionsOf(args: MaelstromArguments, programArgs: readonly string[]): TestOptions {
  const { workload, bin, timeLimit, rate, latency, latencyDist, nemesisInterval, topology } = args;
  const { keyCount, maxTxnLength, maxWritesPerKey, maxMsgsPerOp, maxMedianLatency, maxLatency } = args;
  const options: { readonly [K in keyof MaelstromOptions]?: unknown } = {
    workload,
    bin,
    args: programArgs.length === 0 ? undefined : programArgs,
    nodeCount: args.nodeCount ?? listOf(args.nodes)?.length,
    timeLimit,
    rate,
    concurrency: numberIfNumeric(args.concurrency),
    latency,
    latencyDist,
    nemesis: listOf(args.nemesis),
    nemesisInterval,
    topology,
    consistencyModels: listOf(args.consistencyModels),
    availability: numberIfNumeric(args.availability),
    keyCount,
    maxTxnLength,
    maxWritesPerKey,
    maxMsgsPerOp,
    maxMedianLatency,
    maxLatency,
    maxMessages: args.maxMessages,
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as never;
}

/** Renames the option in an error of `maelstrom()` to the flag that the user typed. Returns other errors unchanged. */
export function withFlagName(error: unknown, options: TestOptions): unknown {
  if (!(error instanceof ConfigError)) return error;
  const [, option] = /^(?:maelstrom\.)?(\w+)$/.exec(error.field) ?? [];
  if (option === undefined || !Object.hasOwn(options, option)) return error;
  const flag = option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return new ConfigError(`--${flag}`, option === 'bin' ? options.bin : error.value, error.expected);
}
