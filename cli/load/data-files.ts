/**
 * Lets a scenario file read data files with `node:fs`, and locate them with `node:path`, `node:url` and `import.meta`.
 * A scenario's result depends on these files, so each one is read once and its digest is recorded.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import type { Scenario, World } from '../../sim/internal.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { moduleLoaders } from './node-modules.ts';
import { PATH, READER, REGISTRY, URL_OF } from './placeholders.ts';

const META = ['url', 'dirname', 'filename'];

/** esbuild's `define` option. Each file that needs the variable imports its own. */
export const IMPORT_META = Object.fromEntries(META.map((name) => [`import.meta.${name}`, `orreryMeta.${name}`]));

/** The `define` option for a generated scenario, which has no file to import the variable from. */
export const OWN_FOLDER = { 'import.meta.dirname': JSON.stringify(`${PATH}.`) };

const USES_META = /\bimport\.meta\.(?:url|dirname|filename)\b/;
/** A CommonJS file may mention `import.meta` in a comment, and an import would turn it into an ES module. */
const MODULE_SYNTAX = /^\s*(?:import|export)[\s{*'"]|[;}]export\s*\{/m;

/** Adds the variable of IMPORT_META to the text of a source file, without moving any line. */
export const withImportMeta = (text: string): string =>
  USES_META.test(text) && MODULE_SYNTAX.test(text) ? `${text}\n;import * as orreryMeta from 'orrery-meta:';` : text;

export const importMetaPlugin: Plugin = {
  name: 'orrery-import-meta',
  setup(build) {
    const { absWorkingDir: root = '.' } = build.initialOptions;
    const fromRoot = (path: string): string => pathFrom(root, path);
    build.onResolve({ filter: /^orrery-meta:$/ }, ({ importer }) => ({ path: fromRoot(importer), namespace: 'meta' }));
    build.onLoad({ filter: /.*/, namespace: 'meta' }, ({ path }) => ({
      contents: [URL_OF + path, PATH + dirname(path), PATH + path]
        .map((value, i) => `export const ${META[i]} = ${JSON.stringify(value)};`)
        .join('\n'),
    }));
  },
};

const globals = globalThis as Record<symbol, Map<string, object> | undefined>;
let readers = 0;

export const readsFiles = (bundle: string): boolean => bundle.includes(READER);

/** The data files of one loaded bundle. */
export class DataFiles {
  private readonly folder: string;
  readonly contents = new Map<string, Buffer>();
  /** The digest of each file or listing that has been read, by its path relative to the scenario file. */
  private digests = new Map<string, string>();

  /** `folder` contains the scenario file. */
  constructor(folder: string) {
    this.folder = folder;
  }

  /** The absolute paths of the files that have been read. */
  get paths(): string[] {
    return [...this.contents.keys()];
  }

  /** A string that changes with the files that have been read. It is empty if there are none. */
  get fingerprint(): string {
    return [...this.digests].flat().join('\n');
  }

  /** Calls `load` with the bundle's placeholders replaced. */
  async serve<T>(bundle: string, load: (code: string) => Promise<T>): Promise<T> {
    const key = String(readers++);
    const code = bundle.replace(/"orrery-(?:reader|path|url):(?:[^"\\]|\\.)*"/g, (literal) => {
      const text = JSON.parse(literal) as string;
      const path = resolve(this.folder, text.slice(text.indexOf(':') + 1));
      return JSON.stringify(text === READER ? key : text.startsWith(PATH) ? path : pathToFileURL(path).href);
    });
    const registry = (globals[Symbol.for(REGISTRY)] ??= new Map());
    const functions = this.functions();
    registry.set(key, { ...functions, ...moduleLoaders(functions) });
    try {
      return await load(code);
    } finally {
      registry.delete(key);
      // Each turn of a program would have to hide this global.
      if (registry.size === 0) Reflect.deleteProperty(globals, Symbol.for(REGISTRY));
    }
  }

  /** Returns the scenario with a `build` that records the files in each run's `uses`, including those that it reads. */
  recordedIn(scenario: Scenario, bundle: string): Scenario {
    if (!readsFiles(bundle)) return scenario;
    const build: Scenario['build'] = (context) => {
      const atLoad = this.digests;
      this.digests = new Map(atLoad);
      try {
        return scenario.build(context);
      } finally {
        for (const [name, digest] of this.digests) (context.world as World).uses.set(name, digest);
        this.digests = atLoad;
      }
    };
    return { ...scenario, build };
  }

  /** A relative path starts at the scenario file, like those of programs, or else at the working directory. */
  private locate(given: string | URL): string {
    if (typeof given !== 'string') return fileURLToPath(given);
    const beside = resolve(this.folder, given);
    return fs.existsSync(beside) || !fs.existsSync(given) ? beside : resolve(given);
  }

  private record(path: string, content: string | Buffer): void {
    const digest = createHash('sha256').update(content).digest('hex').slice(0, 16);
    this.digests.set(pathFrom(this.folder, path), digest);
  }

  private functions(): object {
    return {
      readFileSync: (given: string | URL, options?: BufferEncoding | { readonly encoding?: BufferEncoding }) => {
        const path = this.locate(given);
        const bytes = this.contents.get(path) ?? fs.readFileSync(path);
        this.contents.set(path, bytes);
        this.record(path, bytes);
        const encoding = typeof options === 'string' ? options : options?.encoding;
        return encoding ? bytes.toString(encoding) : Buffer.from(bytes);
      },
      readdirSync: (given: string | URL, options?: { readonly withFileTypes: true }) => {
        const path = this.locate(given);
        this.record(path, fs.readdirSync(path).join('/'));
        return fs.readdirSync(path, options as { readonly withFileTypes: true });
      },
      existsSync: (given: string | URL) => {
        const path = this.locate(given);
        if (!fs.existsSync(path)) this.record(path, '\0absent');
        return fs.existsSync(path);
      },
    };
  }
}
