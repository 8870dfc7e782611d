/**
 * Connects packages to the substitutes for their addons. Only the code that loads the binary is rewritten, so the
 * installed version keeps its own interface, defaults and errors. An `alias` wins, because these files then never load.
 */
import { packageOf } from '../runtime/culprit.ts';
import type { Thread } from '../runtime/thread.ts';
import { argon2Addon, argon2Options, rustArgon2Addon } from './argon2.ts';
import { bcryptAddon, bcryptjsCore, rustBcryptAddon } from './bcrypt.ts';
import { cryptoWithSalts } from './hashing.ts';
import { prismaEngine, rewritePrisma } from './prisma.ts';
import { sharpAddon } from './sharp.ts';

interface Substitute {
  /** Matches the files to rewrite. */
  readonly files: RegExp;
  /** Returns the text unchanged if it is not as expected. `self` is an expression for the result of `create`. */
  readonly rewrite: (text: string, self: string) => string;
  readonly create: (thread: Thread, text: string) => object;
  /** How the substitute differs from the original. One that applies only sometimes reports that itself. */
  readonly effect?: string;
}

const HASHES =
  'its hashes are compatible, but its salts are the same in every run, and most new hashes get the lowest cost';
const GYP_LOADER = /\brequire\(['"](?:node-gyp-build|bindings|(?:@mapbox\/)?node-pre-gyp)['"]\)/;
const ADDON = /\brequire\((?:binding_?path|['"][^'"]+\.node['"])\)/i;

const builtByGyp = (addonOf: (thread: Thread) => object): Substitute => ({
  files: /\/(?:bcrypt|argon2)\.c?js$/,
  rewrite: (text, self) =>
    GYP_LOADER.test(text) || ADDON.test(text)
      ? text
          .replace(GYP_LOADER, `${self}.load`)
          .replace(ADDON, `${self}.load()`)
          .replace(/\brequire\(['"](?:node:)?crypto['"]\)/, `${self}.crypto`)
      : text,
  create: (thread) => ({
    load: Object.assign(() => addonOf(thread), { find: () => '' }),
    crypto: cryptoWithSalts(thread),
  }),
  effect: HASHES,
});

/** The package formats the hash itself, so the options must change before it reads them. */
const withArgon2Options = (base: Substitute): Substitute => ({
  ...base,
  rewrite(text, self) {
    const rewritten = base.rewrite(text, self);
    return rewritten === text ? text : `${rewritten}\n;module.exports.hash = ${self}.wrap(module.exports.hash);`;
  },
  create: (thread, text) => ({
    ...base.create(thread, text),
    wrap: (hash: (...args: unknown[]) => unknown) => (password: unknown, given?: object) => {
      const options = argon2Options(thread, password, given);
      return options === undefined ? hash(password) : hash(password, options);
    },
  }),
});

const builtByNapi = (create: Substitute['create']): Substitute => ({
  files: /\/(?:index|binding)\.js$/,
  rewrite: (text, self) => text.replace(/\brequire\(['"][^'"]+linux-x64-(?:gnu|musl)(?:\.node)?['"]\)/g, self),
  create,
  effect: HASHES,
});

const SUBSTITUTES: ReadonlyMap<string, Substitute> = new Map(
  Object.entries<Substitute>({
    bcrypt: builtByGyp(bcryptAddon),
    argon2: withArgon2Options(builtByGyp(argon2Addon)),
    '@node-rs/bcrypt': builtByNapi((thread, text) => rustBcryptAddon(thread, !text.includes('BCRYPT_API_VERSION'))),
    '@node-rs/argon2': builtByNapi(rustArgon2Addon),
    // It has no addon, but would take most of a search's time. Its own loop still reports progress and invalid input.
    bcryptjs: {
      files: /\/(?:index|bcrypt)\.js$/,
      rewrite: (text, self) =>
        text
          .replace(/function random(?:Bytes)?\(len\) \{/, `$& return ${self}.salt(len);`)
          .replace(
            'saltb = base64_decode(real_salt, BCRYPT_SALT_LEN);',
            `$& rounds = ${self}.costFor(passwordb.length - 1, saltb, rounds);`,
          )
          .replace(
            'function _crypt(b, salt, rounds, callback, progressCallback) {',
            `$& if (rounds >= 4 && rounds <= 31 && salt.length === 16 && !progressCallback) return ${self}.crypt(b, salt, rounds, callback);`,
          ),
      create: bcryptjsCore,
      effect: HASHES,
    },
    // Version 3 catches several errors in each `require`, which would take half of a run's time. Version 4 has this test.
    'tsconfig-paths': {
      files: /\/lib\/filesystem\.js$/,
      rewrite: (text) =>
        text.replace(/function fileExistsSync\(path\) \{(?=\s*try)/, '$& if (!fs.existsSync(path)) return false;'),
      create: () => ({}),
    },
    // The template adapters of Nest's mailer load it.
    '@css-inline/css-inline': {
      ...builtByNapi(() => ({ inline: String, inlineFragment: String })),
      files: /\/(?:index|js-binding)\.js$/,
      effect: 'it returns HTML without inlining its styles',
    },
    sharp: {
      files: /\/(?:lib|dist)\/sharp\.[cm]?js$/,
      rewrite: (text, self) => `${/^export default/m.test(text) ? 'export default' : 'module.exports ='} ${self};`,
      create: sharpAddon,
      effect: 'it copies images without resizing or converting them',
    },
  }),
);

/** A client that is generated into the project has its own copy of this file. */
const PRISMA: Substitute = { files: /\/runtime\/library\.m?js$/, rewrite: rewritePrisma, create: prismaEngine };

/** Returns the text that a thread evaluates for a file. */
export function withSubstitute(thread: Thread, file: string, text: string): string {
  const name = packageOf(file) ?? '';
  const substitute = SUBSTITUTES.get(name) ?? PRISMA;
  if (!substitute.files.test(file)) return text;
  const key = `orrery.substitute:${encodeURIComponent(file)}`;
  const rewritten = substitute.rewrite(text, `process[Symbol.for("${key}")]`);
  if (rewritten === text) return text;
  let created: object | undefined;
  const get = (): object => (created ??= substitute.create(thread, text));
  Object.defineProperty(thread.process, Symbol.for(key), { get, configurable: true });
  if (substitute.effect !== undefined)
    thread.machine.substituted(`${name} runs on a built-in substitute: ${substitute.effect}`);
  return rewritten;
}
