/** Checks that the names in the inline code and commands of the guides exist. */
import { readdirSync, readFileSync } from 'node:fs';
import { exportedNames, sourceFile } from '../../scripts/docs/declarations.ts';
import { problemAt, type Code } from './markdown.ts';

const ENTRY_POINTS = {
  'orrery/assert': 'programs/assert/index.ts',
  'orrery/reports': 'reports/index.ts',
  'orrery/design': 'design/index.ts',
  'orrery/testing': 'testing/index.ts',
  'orrery/models': 'models/index.ts',
  'orrery/programs': 'entries/programs.ts',
  'orrery/test': 'entries/test.ts',
  orrery: 'sim/index.ts',
};

/** The import path of every export. */
export const EXPORTS = new Map(
  Object.entries(ENTRY_POINTS).flatMap(([path, file]) => exportedNames(sourceFile(file)).map((name) => [name, path])),
);

/** Names that belong to other products, or that only illustrate a sentence. */
const FOREIGN = new Set(
  [
    // Compose, Kubernetes and the code that the importer reads
    'LoadBalancer NodePort readinessProbe livenessProbe startupProbe preStop terminationGracePeriodSeconds --autoscale',
    'Server Redis FeignClient serviceId getenv kafkaTemplate sendToQueue KafkaListener',
    // Node, HTTP and npm packages
    'createRequire fsyncSync EventEmitter nextTick Connection --import autoResendUnfulfilledCommands testTimeout jest.mock',
    // Web APIs
    'WebSocket EventSource localStorage',
    // pnpm and Yarn
    'allowBuilds approvedGitRepositories nodeLinker node-modules',
    // The functions of a workload's adapter, and the parameter of `figures`
    'publish subscribe add read write release total',
    // A method that the reader adds to an object
    'snapshot',
    // Examples of the reader's own names
    'CartService shop-cart redis-cache db-replica db-2 orders-consumer kafka-billing carts-db order-1 order-106',
  ].flatMap((names) => names.split(' ')),
);
for (const command of [
  'maxmemory-policy noeviction',
  'mc mb',
  'aws sqs create-queue',
  'pnpm exec orrery',
  'yarn orrery',
])
  FOREIGN.add(command);

const read = (path: string): string => readFileSync(path, 'utf8');

const textsIn = (folder: string, pattern: RegExp): string[] =>
  readdirSync(folder, { recursive: true })
    .filter((path) => pattern.test(path) && !/node_modules|orrery-report/.test(path))
    .map((path) => read(`${folder}/${path}`));

const wordsIn = (text: string): string[] => text.match(/[A-Za-z_$][\w$]*(?:-\w+)*/g) ?? [];

/** Returns the fields, methods and string literals of a declaration file. */
function membersIn(declarations: string): string[] {
  const code = declarations.replace(/\/\*[^]*?\*\//g, '');
  const members = code.matchAll(/(?:^|[{;]) *(?:(?:readonly|get|static) )*(\w+)\??[:(<]|['"]([\w-]+)['"]/gm);
  return [...members].map(([, member, literal]) => member ?? literal);
}

const MEMBERS = new Set(textsIn('dist/types', /\.d\.c?ts$/).flatMap(membersIn));

/** YAML keys, scenarios, values and messages are not in the types, but in the code of the product or the examples. */
const OTHER_WORDS = [
  ...[
    'sim',
    'models',
    'project',
    'design',
    'explain',
    'testing',
    'learn',
    'scenarios',
    'programs',
    'services',
    'reports',
    'cli',
  ]
    .flatMap((folder) => textsIn(folder, /\.ts$/))
    .map((source) => source.replace(/\/\*\*[^]*?\*\/|^ *\/\/.*/gm, '')),
  ...textsIn('examples', /\.(ya?ml|[jt]s|go|md)$/),
  ...readdirSync('examples', { recursive: true }).filter((path) => !path.includes('node_modules')),
].join('\n');

/** The flags of each command, and under '' those of all commands. */
const FLAGS = new Map<string, string[]>();
const COMMANDS = read('docs/reference/commands.md');
const flagsIn = (text: string): string[] => text.match(/(?<![\w-])--[a-z][\w-]*\w(?![\w*-])/g) ?? [];
for (const [section, command] of COMMANDS.matchAll(/^## orrery (\S+)[^]*?(?=^## )/gm))
  FLAGS.set(command, flagsIn(section + COMMANDS.slice(COMMANDS.indexOf('## Global options'))));
FLAGS.set('', flagsIn(COMMANDS));

/** Returns the unknown command or flags of a line that starts with `orrery` or with a flag. */
function unknownInCommand(line: string): string[] {
  const [start, command = ''] = /^(?:\$ )?(?:npx )?orrery ([a-z][\w-]*)|^--/.exec(line) ?? [];
  if (start === undefined) return [];
  const known = FLAGS.get(command === 'help' ? '' : command);
  if (known === undefined) return [`orrery ${command}`];
  return flagsIn(line).filter(
    (flag) => !FOREIGN.has(flag) && !known.includes(flag.replace('--no-', '--')) && !known.includes(flag),
  );
}

/** Returns the unknown names of an inline span. `local` is the code of the page's blocks. */
function unknownInSpan(text: string, local: string): string[] {
  const occursIn = (code: string, name: string): boolean => new RegExp(`(?<![\\w-])${name}(?![\\w-])`).test(code);
  const isDefined = (name: string): boolean =>
    EXPORTS.has(name) || FOREIGN.has(name) || name in globalThis || occursIn(local, name);
  const isKnown = (name: string): boolean => isDefined(name) || MEMBERS.has(name);
  // Most short words are the name of some field, so a call of one must be of an export.
  const called = [...text.matchAll(/(?<![.\w])([a-z]+)\(/g)].map(([, name]) => name);
  const words = /^[a-z][a-z\d-]*(?: [a-z][a-z\d-]*)*(?=$|: )/.exec(text)?.[0];
  const plain = words === undefined || /^(orrery|npm|npx|node) /.test(text) ? [] : [words];
  const identifiers = wordsIn(text).filter(
    (word) => /[a-z][A-Z]|^[A-Z][a-z]{2}/.test(word) || text.includes(`.${word}(`),
  );
  return [
    ...identifiers.filter((name) => !isKnown(name)),
    ...called.filter((name) => !isDefined(name)),
    ...plain.filter((name) => !isKnown(name) && !occursIn(OTHER_WORDS, name)),
  ];
}

/** Returns the unknown names in the code of one page, each with its line. */
export function unknownNames(all: readonly Code[]): string[] {
  const local = all.flatMap(({ language, text }) => (language === undefined ? [] : [text])).join('\n');
  return all.flatMap((code) => {
    const { language, text } = code;
    const inSpan = language === undefined ? unknownInSpan(text, local) : [];
    const lines = [undefined, 'sh', 'console'].includes(language) ? text.split('\n') : [];
    return [
      ...inSpan.map((name) => problemAt(code, `unknown name ${name}`)),
      ...lines.flatMap((line, at) => unknownInCommand(line).map((name) => problemAt(code, `unknown ${name}`, at))),
    ];
  });
}
