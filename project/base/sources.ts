/** The input files of an import, and access to the files that they refer to. */
import { isAlias, isNode, isScalar, parseDocument, visit } from 'yaml';
import { isRecord } from '../../sim/base/objects.ts';
import { ConfigError } from '../../sim/index.ts';
import { dataOfYaml } from '../../models/base/yaml-data.ts';
import { at, fieldsOf } from './data.ts';
import { goScalar } from './go-scalars.ts';
import { toStandardYaml } from './go-yaml.ts';
import type { ConfigFile, Warn } from './system.ts';

/** A regular file or a folder. */
export interface Entry {
  readonly name: string;
  /** The size of a file. A folder has none. */
  readonly bytes?: number;
}

/** Read access to files. Paths are separated by `/`. */
export interface Files {
  /** Returns the text of a file, or undefined if there is no such text file. */
  read(path: string): string | undefined;
  /** Returns the paths of the files in a folder and its subfolders, or nothing if there is no such folder. */
  list(folder: string): readonly string[];
  /** Returns what is directly in a folder, in a fixed order and without symbolic links. */
  entries(folder: string): readonly Entry[];
}

export const isAbsolute = (path: string): boolean => /^(?:[/\\~]|[a-z]:[/\\])/i.test(path);

export function joinPath(folder: string, path: string): string {
  const whole = (isAbsolute(path) ? path : `${folder}/${path}`).replaceAll('\\', '/');
  const parts: string[] = [];
  for (const part of whole.split('/')) {
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return (whole.startsWith('/') ? '/' : '') + parts.join('/') || '.';
}

export const folderOf = (path: string): string => joinPath(joinPath('.', path), '..');

export const baseName = (path: string): string => path.split(/[/\\]/).at(-1) ?? path;

/** One YAML document of a file. */
export interface SourceDocument {
  readonly file: string;
  readonly line: number;
  readonly data: unknown;
}

const MAX_CHARACTERS = 50_000_000;

/**
 * Parses the documents of a file, and omits the empty ones.
 * @throws ConfigError with the line and column if the text is not valid YAML.
 */
export function documentsOf({ name, text }: ConfigFile, warn: Warn): readonly SourceDocument[] {
  if (text.length > MAX_CHARACTERS) throw new ConfigError(name, text.length, 'at most 50,000,000 characters');
  let line = 1;
  // YAML forbids a document marker at the start of a line in any content, so no parser is needed to find one.
  const parts = text
    .replace(/^\ufeff/, '')
    .replaceAll(/\r\n?/g, '\n')
    .split(/(?<=\n)(?=---(?:\s|$))/);
  return parts.flatMap((part) => {
    const first = line;
    line += part.split('\n').length - 1;
    const isDirective = /^%YAML/m.test(part) && part.split('\n').every((one) => /^(?:[%#]|\s*$)/.test(one));
    const data = isDirective ? null : parse(toStandardYaml(part), name, first, warn);
    return data === null || data === undefined ? [] : [{ file: name, line: first, data }];
  });
}

function parse(text: string, file: string, line: number, warn: Warn): unknown {
  const template = /^[ \t]*(?:- )?(?:[\w./-]+: +)?\{\{.*/m.exec(text);
  const reject = (): never => {
    const where = `${file}:${line + text.slice(0, template?.index).split('\n').length - 1}`;
    throw new ConfigError(
      where,
      template?.[0],
      'YAML, not a template. Render it: helm template CHART | orrery import -',
    );
  };
  // Templates inside strings, such as alerting rules in a ConfigMap, are only data.
  if (template !== null && !/[|>][+-]?[ \t]*$/m.test(text.slice(0, template.index))) reject();
  try {
    const data = dataOfYaml(text, file, { allowsUnknownTags: true });
    const isManifest = !isRecord(data) || data['kind'] !== undefined;
    return isManifest ? data : composeData(text);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const [, row = '1', column = '1'] = /:(\d+):(\d+)$/.exec(error.field) ?? [];
    const where = `${file}:${line + Number(row) - 1}:${column}`;
    const lenient = error.expected.includes('must be unique') ? withDuplicateKeys(text) : undefined;
    if (lenient === undefined) throw new ConfigError(where, error.value, error.expected);
    warn(`${where}: a key is repeated, and its last value is used.`);
    return lenient;
  }
}

/** Charts often repeat a label, and Helm accepts that. Compose does not. */
function withDuplicateKeys(text: string): unknown {
  if (!/^kind:/m.test(text)) return undefined;
  try {
    return parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'silent' }).toJS();
  } catch {
    return undefined;
  }
}

/** The suffix of a key whose value replaces the inherited one instead of being merged with it. */
export const REPLACES = ' !override';

/** Parses valid YAML as Compose does. The tags `!reset` and `!override` move to the keys, where plain data can hold them. */
function composeData(text: string): unknown {
  const document = parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'silent' });
  const anchored = new Map<string, string | undefined>();
  visit(document, {
    Pair(_key, { key, value }) {
      if (!isScalar(key) || !isNode(value)) return undefined;
      const tag = isAlias(value) ? anchored.get(value.source) : value.tag;
      if (value.anchor !== undefined) anchored.set(value.anchor, tag);
      if (tag !== '!reset' && tag !== '!override') return undefined;
      key.value = `${String(key.value)}${tag === '!reset' ? RESETS : REPLACES}`;
      // Compose does not look for tags inside a tagged value.
      return visit.SKIP;
    },
  });
  const settings = at(document.toJS({ maxAliasCount: -1 }), 'x-orrery');
  visit(document, {
    Scalar(key, node) {
      if (key === 'key' || node.type !== 'PLAIN' || node.tag !== undefined) return;
      node.value = goScalar(node.source ?? '') ?? node.value;
    },
  });
  const data = fieldsOf(document.toJS({ maxAliasCount: -1 }));
  if (!isRecord(settings)) return data;
  // Only the services of `x-orrery` are Compose's. A number in a request body must stay a number.
  const services = at(data, 'x-orrery.services');
  return { ...data, 'x-orrery': { ...settings, ...(services !== undefined && { services }) } };
}

/** The suffix of a key whose inherited value is removed. */
export const RESETS = ' !reset';
