/** Parses an OpenAPI document and resolves its references. It never uses the network. */
import { posix } from 'node:path';
import type { $RefParser } from '@apidevtools/json-schema-ref-parser';
import { parse } from 'yaml';
import { ConfigError } from '../../../sim/index.ts';
import { asHost } from '../../os/base/as-host.ts';
import type { Fields } from './api.ts';
import { referMapping, tagVariants } from './discriminators.ts';
import { encodeSegment } from './encode.ts';
import { libraries } from './load-libraries.ts';
import { asFields, asList } from './schema.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

export interface DocumentOptions {
  /** The file's path or URL, for errors and relative references. */
  readonly source: string;
  /** Reads a referenced file. Without it, references to other files stay unresolved. */
  readonly readFile?: (path: string) => string;
}

const MAX_NESTING = 200;
const MAX_CHAIN = 100;

const tooDeep = (source: string): ConfigError =>
  new ConfigError(source, 'deeper nesting', `a document that is nested at most ${MAX_NESTING} levels deep`);

function parseText(raw: string, source: string): unknown {
  if (raw.includes('\0')) throw new ConfigError(source, 'UTF-16 or binary data', 'text; save the file as UTF-8');
  const text = raw.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
  // Swagger UI for Express and NestJS embeds the document in swagger-ui-init.js.
  const json = parseJson(text) ?? asFields(parseJson(/\boptions = (\{.*?\});\n/s.exec(text)?.[1] ?? '')).swaggerDoc;
  try {
    return json ?? parse(text, { logLevel: 'error', merge: true, uniqueKeys: false, maxAliasCount: 10_000 });
  } catch (error) {
    const { message, linePos } = error as Error & { linePos?: { line: number }[] };
    if (message.startsWith('Maximum call stack')) throw tooDeep(source);
    const line = linePos?.[0]?.line ?? 1;
    const reason = message.split(/ at line |\n/)[0];
    throw new ConfigError(`${source}:${line}`, text.split('\n')[line - 1], `JSON or YAML: ${reason}`);
  }
}

/** Follows a JSON pointer such as `/a/0`. */
export function atPointer(root: unknown, pointer: string): unknown {
  let node = root;
  for (const token of pointer.split('/').filter(Boolean)) {
    const key = token.replaceAll('~1', '/').replaceAll('~0', '~');
    node = typeof node === 'object' && node !== null && Object.hasOwn(node, key) ? (node as Fields)[key] : undefined;
  }
  return node;
}

const RESOLVING = { resolve: { external: true }, dereference: { circular: true, maxDepth: Infinity } };

type Node = Record<string, unknown>;

/** Returns the objects and arrays of a file, without recursion. */
function nodesIn(content: unknown, source: string): Node[] {
  const depths = new Map(typeof content === 'object' && content !== null ? [[content as Node, 1]] : []);
  for (const [node, depth] of depths) {
    if (depth > MAX_NESTING) throw tooDeep(source);
    referMapping(node);
    separateSiblings(node);
    for (const inner of Object.values(node))
      if (typeof inner === 'object' && inner !== null && !depths.has(inner as Node))
        depths.set(inner as Node, depth + 1);
  }
  return [...depths.keys()];
}

const CONSTRAINT =
  /^(properties|readOnly|enum|const|(min|max|exclusiveM)[a-zA-Z]+|multipleOf|pattern|format|items|uniqueItems|not|if|(all|any|one)Of|dependent\w+)$/;

/** Constraints beside a reference to a schema move into an `allOf`, because merging would replace lists. */
function separateSiblings(node: Node): void {
  const { $ref, required } = node;
  if (typeof $ref !== 'string') return;
  const siblings = Object.keys(node).filter((key) => key !== '$ref');
  const isParameter = /\/parameters\/[^/]+$/.test($ref);
  if (!isParameter && (Array.isArray(required) || siblings.some((key) => CONSTRAINT.test(key)))) {
    node.allOf = [{ $ref }, ...asList(node.allOf)];
    delete node.$ref;
  } else for (const key of siblings) delete node[key];
}

/** The library takes quadratic time for a chain of references, each of which points straight at the next. */
function checkChains(targets: ReadonlyMap<unknown, unknown>, source: string): void {
  for (const reference of targets.keys()) {
    const chain = new Set<unknown>([reference]);
    for (const link of chain) {
      if (chain.size > MAX_CHAIN)
        throw new ConfigError(
          source,
          'a longer chain',
          `at most ${MAX_CHAIN} references that point at each other in a row`,
        );
      if (targets.has(link)) chain.add(targets.get(link));
    }
  }
}

/** Names the schemas, for discriminators. A schema in another file has the last word of the reference to it. */
function schemaNames(
  root: Fields,
  targets: ReadonlyMap<Node, unknown>,
  written: ReadonlyMap<Node, string>,
): Map<unknown, string> {
  const referred = [...written].map(
    ([node, url]) => [targets.get(node), url.replace(/^.*\/|\.(json|ya?ml)$/g, '')] as const,
  );
  const components = Object.entries(asFields(asFields(root.components).schemas ?? root.definitions));
  return new Map([...referred, ...components.map(([name, schema]) => [schema, name] as const)]);
}

/**
 * Returns the document with each reference replaced by its target, which may create cycles. The library's own loader is
 * asynchronous, so this function reads the files for it.
 */
export function readDocument(text: string, options: DocumentOptions): { root: Fields; unresolved: string[] } {
  const { $Refs, dereference } = libraries();
  const $refs = new $Refs();
  const source = posix.normalize(options.source.replaceAll('\\', '/'));
  const files = new Map([[source, parseText(text, options.source)]]);
  const urlOf = (file: string): string => `file:///${encodeSegment(file)}`;

  function load(name: string, from: string): string {
    if (/^(\w+:|\/\/)/.test(name)) return '';
    try {
      const file = posix.join(posix.dirname(from), decodeURIComponent(name));
      if (!files.has(file)) files.set(file, parseText(options.readFile?.(file) ?? '', file));
      return file;
    } catch (error) {
      if (error instanceof ConfigError) throw error;
      return '';
    }
  }

  const written = new Map<Node, string>();
  const targets = new Map<Node, unknown>();
  const discriminated: Node[] = [];
  // The loop also visits the files that it adds.
  for (const [file, content] of files) {
    $refs._add(urlOf(file)).value = content as object;
    for (const node of nodesIn(content, file)) {
      if (node.discriminator !== undefined) discriminated.push(node);
      if (typeof node.$ref !== 'string') continue;
      written.set(node, node.$ref as string);
      const [name = '', pointer = ''] = (node.$ref as string).split('#');
      // Fragments that a build step concatenates refer to the main file's components.
      const isInMain = atPointer(content, pointer) === undefined && atPointer(files.get(source), pointer) !== undefined;
      const home = name === '' ? (isInMain ? source : file) : load(name, file);
      targets.set(node, atPointer(files.get(home), pointer));
      node.$ref = `${urlOf(home)}#${pointer.replace(/^\/?(?=.)/, '/').replace(/\/$/, '')}`;
    }
  }
  checkChains(targets, options.source);
  const isBroken = (url: string): boolean => {
    const target = $refs.exists(url, RESOLVING) ? ($refs.get(url, RESOLVING) ?? undefined) : undefined;
    return target === undefined || written.has(target as Node);
  };
  // The library reads the clock, which must not affect the run that happens to parse the document.
  return asHost(() => {
    const broken = [...written].filter(([node]) => isBroken(node.$ref as string));
    for (const [node] of broken) delete node.$ref;
    const parser = { schema: files.get(source), $refs } as $RefParser;
    try {
      dereference(parser, RESOLVING);
    } catch (error) {
      const reason = error instanceof RangeError ? 'too long a path through references' : (error as Error).message;
      throw new ConfigError(options.source, reason, 'references that can be resolved');
    }
    const root = asFields(parser.schema);
    if (discriminated.length > 0) {
      const names = schemaNames(root, targets, written);
      for (const parent of discriminated) tagVariants(parent, names);
    }
    return { root, unresolved: [...new Set(broken.map(([, reference]) => reference))] };
  });
}
