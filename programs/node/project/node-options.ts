/** Parses Node's own command-line options. Those that only tune or observe the real process have no effect. */
import { wordsOf } from '../shell/words.ts';

export interface NodeOptions {
  readonly requires: readonly string[];
  readonly imports: readonly string[];
  readonly loaders: readonly string[];
  readonly conditions: readonly string[];
  readonly envFiles: readonly { readonly path: string; readonly isOptional: boolean }[];
  /** The names of all options, in their long form. */
  readonly names: ReadonlySet<string>;
  /** The package script that `--run` names. */
  readonly script: string | undefined;
  /** The number of words that are options or their values. */
  readonly length: number;
}

const LONG_FORMS: Readonly<Record<string, string>> = {
  '-r': '--require',
  '-C': '--conditions',
  '-e': '--eval',
  '-p': '--print',
  '-c': '--check',
  '-i': '--interactive',
  '--experimental-loader': '--loader',
};

/** The options whose value can be the next word. V8's options always use `=`. */
const WITH_VALUE =
  /^--(require|import|loader|conditions|env-file(-if-exists)?|run|title|watch-path|input-type|inspect-port|disable-(warning|proto)|unhandled-rejections|dns-result-order|max-http-header-size|redirect-warnings|(diagnostic|report|cpu-prof|heap-prof|icu-data)-dir|report-(directory|filename|signal)|heapsnapshot-(signal|near-heap-limit)|openssl-config|tls-(cipher-list|keylog)|localstorage-file|experimental-(default-type|specifier-resolution)|trace-event-(categories|file-pattern))$/;

/** The options with which Node does not run an entry file. */
export const NOT_A_PROGRAM: readonly string[] = ['--eval', '--print', '--check', '--interactive', '--test'];

/** Parses the options at the start of `words`. */
export function parseNodeOptions(words: readonly string[]): NodeOptions {
  const options: [name: string, value: string][] = [];
  let length = 0;
  while (words[length]?.startsWith('-') === true) {
    const word = words[length++] as string;
    if (word === '--') break;
    const [, given = word, value] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
    const name = LONG_FORMS[given] ?? given.replaceAll('_', '-');
    options.push([name, value ?? (WITH_VALUE.test(name) ? (words[length++] ?? '') : '')]);
  }
  const valuesOf = (wanted: string): string[] => options.flatMap(([name, value]) => (name === wanted ? value : []));
  return {
    requires: valuesOf('--require'),
    imports: valuesOf('--import'),
    loaders: valuesOf('--loader'),
    conditions: valuesOf('--conditions'),
    envFiles: options
      .filter(([name]) => name.startsWith('--env-file'))
      .map(([name, path]) => ({ path, isOptional: name !== '--env-file' })),
    names: new Set(options.map(([name]) => name)),
    script: valuesOf('--run')[0],
    length,
  };
}

/** Returns the words of NODE_OPTIONS, followed by `execArgv`. */
export const nodeArgumentsOf = (env: Readonly<Record<string, string>>, execArgv: readonly string[]): string[] => [
  ...wordsOf(env['NODE_OPTIONS'] ?? ''),
  ...execArgv,
];

/** Returns the kind of tool if a request names a loader that compiles TypeScript, which Orrery does itself. */
export function typeScriptRunnerOf(request: string): 'tsx' | 'ts-node' | undefined {
  if (
    /^(?:ts-node(?:\/(?:register|esm)\b.*)?|@swc-node\/register(?:\/.*)?|@swc\/register|tsimp\/(?:import|loader))$/.test(
      request,
    )
  )
    return 'ts-node';
  return /^(?:tsx(?:\/(?:cjs|esm)(?:\/api)?)?|esbuild-register(?:\/.*)?|@esbuild-kit\/\w+-loader|jiti\/register)$/.test(
    request,
  )
    ? 'tsx'
    : undefined;
}
