/** Reads `x-orrery` from the files of a Compose project, and reports its errors with their line and column. */
import * as v from 'valibot';
import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  type Document,
  type Pair,
} from 'yaml';
import { at, fieldsOf, formatList } from '../../project/base/data.ts';
import { toStandardYaml } from '../../project/base/go-yaml.ts';
import type { SourceDocument } from '../../project/base/sources.ts';
import type { ConfigFile } from '../../project/base/system.ts';
import { keyed } from '../../project/compose/merge.ts';
import { interpolateAll, type Variables } from '../../project/compose/variables.ts';
import { isRecord } from '../../sim/base/objects.ts';
import { ConfigError, nearest } from '../../sim/internal.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { SETTINGS, type Alternative, type SettingsData } from './settings-schema.ts';

export type Path = readonly (string | number)[];

const KEY = 'x-orrery';

export class Settings {
  data: SettingsData;
  private readonly sources: readonly ConfigFile[];
  private trees: readonly { name: string; document: Document; lineCounter: LineCounter }[] | undefined;
  private isInterpolated = false;

  /** @throws ConfigError if the settings have the wrong shape. */
  constructor(sources: readonly ConfigFile[], documents: readonly SourceDocument[]) {
    this.sources = sources;
    for (const { data } of documents) this.rejectMisplaced(data);
    const data = documents.reduce((all: unknown, one) => merged(all, at(one.data, KEY) ?? {}), {});
    this.data = this.parsed(SETTINGS, data, []) as SettingsData;
  }

  /** Replaces the variables, as Compose does in the whole file. */
  interpolate(get: Variables['get']): void {
    const inside = (value: unknown, path: Path): unknown => {
      if (Array.isArray(value)) return value.map((item, i) => inside(item, [...path, i]));
      if (isRecord(value))
        return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inside(item, [...path, key])]));
      if (typeof value !== 'string' || !value.includes('$')) return value;
      const onUnset = (name: string): void => {
        if (path[0] !== 'services') this.reject(path, value, `${name} to be set in .env, or $$ for a literal $`);
      };
      return interpolateAll(value, { get, onUnset }, this.placeOf([KEY, ...path]));
    };
    this.isInterpolated = true;
    this.data = this.parsed(SETTINGS, inside(this.data, []), []) as SettingsData;
  }

  reject(path: Path, value: unknown, expected: string): never {
    throw new ConfigError(this.placeOf([KEY, ...path]), value, expected);
  }

  /** Rejects the settings of an included file, because its paths and variables are those of another project. */
  rejectIncluded(main: string): void {
    if (Object.keys(this.data).length > 0)
      this.reject([], KEY, `no settings in an included file. Move them to ${pathFrom('.', main)} or its override file`);
  }

  /** Rejects a name that is not among `known`. */
  rejectName(path: Path, name: string, what: string, known: readonly string[]): never {
    const meant = nearest(name, known);
    const choices = formatList(known, 20) || 'there is none';
    this.reject(path, name, `${what}: ${choices}${meant === undefined ? '' : `; did you mean ${meant}?`}`);
  }

  /** Calls `validate`, and moves its error to the setting that `pathOf` returns for the keys of the error's field. */
  locating<T>(pathOf: (keys: readonly string[]) => Path, validate: () => T): T {
    try {
      return validate();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const keys = error.field.split(/[.[\]'"]+/).filter(Boolean);
      return this.reject(pathOf(keys.slice(1)), error.value, error.expected);
    }
  }

  /** Compose ignores every key that starts with `x-`, so these mistakes would have no effect. */
  private rejectMisplaced(data: unknown): void {
    for (const key of Object.keys(fieldsOf(data)))
      if (key !== KEY && /^(?:x[-_]?)?or+[ae]r+y\b/i.test(key)) throw new ConfigError(this.placeOf([key]), key, KEY);
    for (const [name, service] of Object.entries(fieldsOf(at(data, 'services'))))
      if (at(service, KEY) !== undefined)
        throw new ConfigError(this.placeOf(['services', name, KEY]), KEY, 'this key at the top level of the file');
  }

  /**
   * Validates a value and converts its alternative forms. Valibot's own traversal accepts a list as a map, and does not
   * say which option of a union was meant.
   */
  private parsed(schema: Schema, value: unknown, path: Path): unknown {
    const all = optionsOf(schema);
    const usual = all.filter((one) => one.convert === undefined);
    const alternative = all.find(
      (one) => one.convert !== undefined && (one.options ?? [one]).some((kind) => hasKind(kind, value)),
    );
    if (alternative !== undefined) {
      const isWritten = typeof value === 'number' || typeof value === 'boolean';
      const converted = alternative.convert?.(value, isWritten ? this.find([KEY, ...path]).written : undefined);
      if (converted !== value) return converted === undefined ? undefined : this.parsed(schema, converted, path);
      // It has a variable, which is not replaced yet.
      if (!this.isInterpolated) return value;
    }
    // A variable may leave a string empty.
    if (this.isInterpolated && value === '' && usual.some(({ type }) => type === 'string')) return value;
    const chosen = usual.find((one) => hasKind(one, value));
    if (chosen === undefined) this.reject(path, value, usual.map(kindText).join(' or '));
    const { entries, item = chosen.value } = chosen;
    if (entries === undefined && item === undefined) return value;
    const inner = Object.entries(value as object).map(([key, one]) => {
      const own = item ?? (entries && Object.hasOwn(entries, key) ? entries[key] : undefined);
      if (own === undefined && Object.hasOwn(SETTINGS.entries, key) && path.join() === 'load')
        this.reject([...path, key], key, `this key one level up, as ${KEY}.${key}`);
      if (own === undefined) this.rejectName([...path, key], key, 'one of the keys', Object.keys(entries ?? {}));
      return [key, this.parsed(own.wrapped ?? own, one, [...path, key])] as const;
    });
    for (const [key, own] of Object.entries(entries ?? {}))
      if (own.type !== 'optional' && at(value, key) === undefined) this.reject(path, value, `a map with ${key}`);
    return Array.isArray(value)
      ? inner.map(([, one]) => one)
      : Object.fromEntries(inner.filter(([, one]) => one !== undefined));
  }

  private placeOf(path: Path): string {
    return `${this.find(path).place}  ${path.join('.')}`;
  }

  /** Returns the position in the last file that has the longest part of the path, and the text of a scalar there. */
  private find(path: Path): { readonly place: string; readonly written?: string | undefined } {
    let best = {
      depth: 0,
      place: pathFrom('.', this.sources[0]?.name ?? ''),
      written: undefined as string | undefined,
    };
    this.trees ??= this.sources.flatMap(({ name, text }) => {
      const lineCounter = new LineCounter();
      const documents = parseAllDocuments(toStandardYaml(text.replaceAll(/\r\n?/g, '\n')), { lineCounter });
      return documents.map((document) => ({ name, document, lineCounter }));
    });
    for (const { name, document, lineCounter } of this.trees) {
      let node: unknown = document.contents;
      for (const [depth, key] of path.entries()) {
        const pair = pairIn(node, String(key), document);
        const item = isSeq(node) ? node.items[Number(key)] : pair?.value;
        const marked = pair?.key ?? item;
        if (!isNode(marked)) break;
        node = isAlias(item) ? item.resolve(document) : item;
        const { line, col } = lineCounter.linePos(marked.range?.[0] ?? 0);
        const written = isScalar(node) ? node.source : undefined;
        if (depth >= best.depth) best = { depth, place: `${pathFrom('.', name)}:${line}:${col}`, written };
      }
    }
    return best;
  }
}

/** Finds a key in a map, or in the maps that it merges with `<<`. */
function pairIn(node: unknown, key: string, document: Document): Pair | undefined {
  if (isAlias(node)) return pairIn(node.resolve(document), key, document);
  if (!isMap(node)) return undefined;
  const named = (name: string): Pair | undefined =>
    node.items.find((one) => isScalar(one.key) && one.key.source === name);
  const base = named('<<')?.value;
  const bases: readonly unknown[] = isSeq(base) ? base.items : [base];
  return bases.reduce((found: Pair | undefined, one) => found ?? pairIn(one, key, document), named(key));
}

/** Maps are merged by key, and any other value is replaced. An empty value leaves a map as it is. */
function merged(base: unknown, over: unknown, key = ''): unknown {
  if (over === null && isRecord(base) && key !== 'body') return base;
  if (key === 'environment' && base !== undefined && typeof over === 'object')
    return { ...keyed(base), ...keyed(over) };
  if (!isRecord(base) || !isRecord(over)) return over;
  const changed = Object.entries(over).map(([name, value]) => [name, merged(base[name], value, name)]);
  return { ...base, ...Object.fromEntries(changed) };
}

type Schema = v.GenericSchema &
  Partial<Alternative> & {
    readonly options?: readonly Schema[];
    readonly entries?: Readonly<Record<string, Schema>>;
    readonly item?: Schema;
    readonly value?: Schema;
    readonly wrapped?: Schema;
  };

const optionsOf = (schema: Schema): readonly Schema[] =>
  schema.options === undefined || schema.convert !== undefined ? [schema] : schema.options.flatMap(optionsOf);

const hasKind = (schema: Schema, value: unknown): boolean =>
  schema.expects === 'Object' ? isRecord(value) : schema.type === 'array' ? Array.isArray(value) : v.is(schema, value);

const KINDS: Readonly<Record<string, string>> = {
  Object: 'a map',
  Array: 'a list',
  string: 'a non-empty string',
  number: 'a number',
  boolean: 'true or false',
};

const kindText = ({ expects }: Schema): string => KINDS[expects] ?? expects;
