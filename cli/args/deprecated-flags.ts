/** Deprecated flag names. They are replaced before parsing, so the rest of the code sees only the current names. */

/** Maps each deprecated name to the current one. A name is accepted by every command that has the current option. */
export const DEPRECATED_FLAGS: ReadonlyMap<string, string> = new Map([
  ['crowd', 'spike'],
  ['figure', 'metric'],
  ['limit', 'timeout'],
]);

/** Returns the deprecated names that apply to a command with these options, each with its current name. */
export const deprecatedFlagsOf = (options: readonly string[]): readonly (readonly [old: string, current: string])[] =>
  [...DEPRECATED_FLAGS].filter(([, current]) => options.includes(current));

/** Replaces deprecated flags in the arguments of a command with these options. Arguments after `--` are not flags. */
export function withCurrentFlags(argv: readonly string[], options: readonly string[]): readonly string[] {
  const renamed = new Map(deprecatedFlagsOf(options));
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  return argv.map((word, i) => (i < end ? word.replace(/(?<=^--)[^=]+/, (name) => renamed.get(name) ?? name) : word));
}
