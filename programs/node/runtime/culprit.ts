/** Finds the package that used an unsupported feature, and knows the alternatives to common packages. */
import { isOwnCode } from '../../os/base/in-build.ts';

const MAX_FRAMES = 100;

/** These packages only pass on the calls of others. */
const INTERMEDIARIES =
  /^(?:bindings|node-gyp-build(?:-optional-packages)?|(?:@mapbox\/)?node-pre-gyp|(?:require|import)-in-the-middle|pirates|graceful-fs|cross-spawn|@opentelemetry\/instrumentation.*)$/;

/** Advice by package. `alias` is a package with the same API. `orStub` is advice to which a stub is an alternative. */
const ALTERNATIVES: Readonly<Record<string, string | { alias: string } | { orStub: string }>> = {
  bcrypt: { alias: 'bcryptjs' },
  '@node-rs/bcrypt': { alias: 'bcryptjs' },
  leveldown: { alias: 'memdown' },
  grpc: { alias: '@grpc/grpc-js' },
  'node-sass': { alias: 'sass' },
  iconv: 'use iconv-lite',
  argon2: { orStub: 'use argon2id from hash-wasm' },
  '@node-rs/argon2': { orStub: 'use argon2id from hash-wasm' },
  'pg-native': 'use pg without its native client',
  libpq: 'use pg without its native client',
  'classic-level': { orStub: 'use memory-level' },
  'sodium-native': { alias: 'sodium-javascript' },
  'node-rdkafka': 'use kafkajs',
  sharp: { orStub: 'use jimp' },
  canvas: { orStub: 'use pureimage' },
  re2: { orStub: 'use re2js' },
  '@prisma/client':
    'generate the client with engineType = "client" and the driver adapter @prisma/adapter-pg (Prisma 6.16 or later), which needs no engine',
  pm2: 'start the application itself, and give its machine a supervisor',
  concurrently: 'give each program its own machine',
};

/** Returns the name of the innermost package in a path. */
export const packageOf = (path: string): string | undefined =>
  /.*[/\\]node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)/.exec(path)?.[1]?.replace('\\', '/');

/** Returns the frames of packages between the caller and the program's own code, innermost first. */
function packageFrames(): { readonly name: string; readonly site: NodeJS.CallSite }[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: MAX_FRAMES, prepareStackTrace: (_: Error, sites: unknown) => sites });
  const sites: unknown = new Error().stack;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  const frames = [];
  for (const site of Array.isArray(sites) ? (sites as NodeJS.CallSite[]) : []) {
    const file = site.getFileName() ?? '';
    if (file === '' || file.startsWith('node:') || isOwnCode(file)) continue;
    const name = packageOf(file);
    if (name === undefined) break;
    frames.push({ name, site });
  }
  return frames;
}

/** Returns the packages on the stack between the caller and the program's own code, innermost first. */
export const packagesOnStack = (): string[] =>
  [...new Set(packageFrames().map(({ name }) => name))].filter((name) => !INTERMEDIARIES.test(name));

/** The code of a module is a function without a name that starts with the file. */
const isModuleCode = (site: NodeJS.CallSite): boolean =>
  !site.getFunctionName() && (site.getEnclosingLineNumber() ?? 0) <= 1 && (site.getEnclosingColumnNumber() ?? 0) <= 1;

/** Returns the innermost package whose module is being evaluated, unless that has called the program's own code. */
export const loadingPackage = (): string | undefined => packageFrames().find(({ site }) => isModuleCode(site))?.name;

/** Returns what to do about a chain of packages, innermost first. `instead` is the advice for the feature itself. */
export function adviceFor(packages: readonly string[], instead: string): string {
  const name = packages.find((one) => Object.hasOwn(ALTERNATIVES, one)) ?? packages[0];
  if (name === undefined) return instead;
  const known = ALTERNATIVES[name] ?? { orStub: instead };
  const option = (target: string): string => `the program option alias: { '${name}': '${target}' }`;
  if (typeof known === 'string') return known;
  if ('alias' in known) return `install ${known.alias} and set ${option(known.alias)}`;
  return `${known.orStub}, or replace ${name} with a stub by ${option('./stub.js')}`;
}
