/** Reads `x-orrery` from the files of a Compose project, and reports its errors with their line and column. */
import * as v from 'valibot';
import { isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments } from 'yaml';
import { at, fieldsOf, formatList, isFields } from '../design/import/base/data.ts';
import type { SourceDocument } from '../design/import/base/sources.ts';
import type { ConfigFile } from '../design/import/base/system.ts';
import { keyed } from '../design/import/compose/merge.ts';
import { interpolateAll, type Variables } from '../design/import/compose/variables.ts';
import { ConfigError, nearest } from '../sim/index.ts';
import { pathFrom } from '../programs/os/base/host-paths.ts';
import { SETTINGS, type SettingsData } from './settings-schema.ts';

export type Path = readonly (string | number)[];

const KEY = 'x-orrery';

export class Settings {
  data: SettingsData;
  private readonly sources: readonly ConfigFile[];

  /** @throws ConfigError if the settings have the wrong shape. */
  constructor(sources: readonly ConfigFile[], documents: readonly SourceDocument[]) {
    this.sources = sources;
    for (const { data } of documents) this.rejectMisplaced(data);
    const data = documents.reduce((all: unknown, one) => merged(all, at(one.data, KEY) ?? {}), {});
    this.validate(SETTINGS, data, []);
    this.data = data as SettingsData;
  }

  /** Replaces the variables, as Compose does in the whole file. */
  interpolate(get: Variables['get']): void {
    const inside = (value: unknown, path: Path): unknown => {
      if (Array.isArray(value)) return value.map((item, i) => inside(item, [...path, i]));
      if (isFields(value))
        return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inside(item, [...path, key])]));
      if (typeof value !== 'string' || !value.includes('$')) return value;
      const onUnset = (name: string): void => {
        if (path[0] !== 'services') this.reject(path, value, `${name} to be set in .env, or $$ for a literal $`);
      };
      return interpolateAll(value, { get, onUnset }, this.placeOf([KEY, ...path]));
    };
    this.data = inside(this.data, []) as SettingsData;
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

  /** Valibot's own traversal accepts a list as a map, and does not say which alternative of a union was meant. */
  private validate(schema: Schema, value: unknown, path: Path): void {
    const options = schema.options ?? [schema];
    const chosen = options.find((one) => hasKind(one, value));
    if (chosen === undefined) this.reject(path, value, options.map(kindText).join(' or '));
    const { entries, item = chosen.value } = chosen;
    if (entries === undefined && item === undefined) return;
    for (const [key, inner] of Object.entries(value as object)) {
      const own = item ?? (entries && Object.hasOwn(entries, key) ? entries[key] : undefined);
      if (own === undefined) this.rejectName([...path, key], key, 'one of the keys', Object.keys(entries ?? {}));
      this.validate(own.wrapped ?? own, inner, [...path, key]);
    }
    for (const [key, own] of Object.entries(entries ?? {}))
      if (own.type !== 'optional' && at(value, key) === undefined) this.reject(path, value, `a map with ${key}`);
  }

  /** Returns the position in the last file that has the longest part of the path. */
  private placeOf(path: Path): string {
    let best = { depth: 0, place: pathFrom('.', this.sources[0]?.name ?? '') };
    for (const { name, text } of this.sources) {
      const lineCounter = new LineCounter();
      for (const { contents } of parseAllDocuments(text.replaceAll(/\r\n?/g, '\n'), { lineCounter })) {
        let node: unknown = contents;
        for (const [depth, key] of path.entries()) {
          const pairs = isMap(node) ? node.items : [];
          const pair = pairs.find((one) => isScalar(one.key) && String(one.key.value) === String(key));
          node = isSeq(node) ? node.items[Number(key)] : pair?.value;
          const marked = pair?.key ?? node;
          if (!isNode(marked)) break;
          const { line, col } = lineCounter.linePos(marked.range?.[0] ?? 0);
          if (depth >= best.depth) best = { depth, place: `${pathFrom('.', name)}:${line}:${col}` };
        }
      }
    }
    return `${best.place}  ${path.join('.')}`;
  }
}

/** Maps are merged by key, and any other value is replaced. */
function merged(base: unknown, over: unknown, key = ''): unknown {
  if (key === 'environment' && base !== undefined && typeof over === 'object')
    return { ...keyed(base), ...keyed(over) };
  if (!isFields(base) || !isFields(over)) return over;
  const changed = Object.entries(over).map(([name, value]) => [name, merged(base[name], value, name)]);
  return { ...base, ...Object.fromEntries(changed) };
}

type Schema = v.GenericSchema & {
  readonly options?: readonly Schema[];
  readonly entries?: Readonly<Record<string, Schema>>;
  readonly item?: Schema;
  readonly value?: Schema;
  readonly wrapped?: Schema;
};

const hasKind = (schema: Schema, value: unknown): boolean =>
  schema.expects === 'Object' ? isFields(value) : schema.type === 'array' ? Array.isArray(value) : v.is(schema, value);

const KINDS: Readonly<Record<string, string>> = {
  Object: 'a map',
  Array: 'a list',
  string: 'a non-empty string',
  number: 'a number',
  boolean: 'true or false',
};

const kindText = ({ expects }: Schema): string => KINDS[expects] ?? expects;
