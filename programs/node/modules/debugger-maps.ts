/**
 * Points a debugger at the host's files. Scripts are named by the machine's paths, such as /app/main.ts, because programs
 * see those names in stack traces. So under a debugger, each script gets an inline source map with the host's paths.
 */
import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { asHost } from '../../os/base/as-host.ts';
import { cached } from '../project/file-view.ts';
import { isTypeScript } from '../project/tsconfig.ts';
import { compileTypeScript } from '../project/typescript.ts';
import { inlineSourceMap } from './inline-source-map.ts';
import type { Sources } from './sources.ts';

interface Payload {
  readonly mappings: string;
  readonly sources: readonly string[];
  readonly sourceRoot?: string;
  readonly sourcesContent?: readonly (string | null)[];
}

const inspector = process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined;

/** The annotated scripts, by the host's path and the code. */
const annotated = new Map<string, Map<string, string>>();

/** Returns the code to compile for a file. Only a trailing comment is added, so the program behaves the same. */
export function forDebugger(code: string, file: string | undefined, sources: Sources): string {
  if (inspector?.url() === undefined || file === undefined || !sources.isOfHost(file)) return code;
  const onHost = sources.files.mounts.toHost(file);
  const annotate = (): string => {
    const text = sources.files.read(file);
    const url = pathToFileURL(onHost);
    const source = { text, file: onHost, isModule: sources.format(file) === 'module', wantsMap: true } as const;
    const generated = (): object =>
      isTypeScript(file) ? JSON.parse(compileTypeScript(source, sources.settings)) : { mappings: identity(code) };
    const map = declaredMap(code, url, sources) ?? { ...generated(), sources: [url.href], sourcesContent: [text] };
    return `${code}\n${inlineSourceMap({ version: 3, names: [], ...map, sourceRoot: '' })}\n`;
  };
  const versions = cached(annotated, onHost, () => new Map<string, string>());
  return cached(versions, code, () => asHost(annotate));
}

/** Returns the source map that built code names, unless it or its sources are missing, as in many packages. */
function declaredMap(code: string, script: URL, { files }: Sources): Payload | undefined {
  const [, name] =
    /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(code.slice(code.lastIndexOf('//# sourceMappingURL='))) ?? [];
  if (name === undefined) return undefined;
  try {
    const isInline = name.startsWith('data:');
    const base = isInline ? script : new URL(name, script);
    const bytes = isInline ? Buffer.from(name.slice(name.indexOf(',') + 1), 'base64') : readFileSync(base);
    const map = JSON.parse(bytes.toString()) as Payload;
    const urls = map.sources.map((source) => {
      const path = (map.sourceRoot ? map.sourceRoot.replace(/\/?$/, '/') : '') + source;
      // A compiler that runs in the program writes the machine's paths.
      return path.startsWith('/') && !existsSync(path) ? pathToFileURL(files.mounts.toHost(path)) : new URL(path, base);
    });
    const sourcesContent = urls.map((url, i) => map.sourcesContent?.[i] ?? readFileSync(url, 'utf8'));
    return { ...map, sources: urls.map(({ href }) => href), sourcesContent };
  } catch {
    return undefined;
  }
}

/** Returns the mappings from each word and closing brace of a script to itself. */
function identity(code: string): string {
  let lastLine = 0;
  let lastColumn = 0;
  const lines = code.split(/\r\n|[\n\r\u2028\u2029]/).map((text, line) =>
    Array.from(text.matchAll(/[\w$]+|\}/g), ({ index }, nth) => {
      const fields = [nth === 0 ? index : index - lastColumn, 0, line - lastLine, index - lastColumn];
      lastLine = line;
      lastColumn = index;
      return fields.map(encodeVlq).join('');
    }).join(','),
  );
  return lines.join(';');
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

function encodeVlq(value: number): string {
  let text = '';
  let rest = value < 0 ? 1 - 2 * value : 2 * value;
  for (; rest >= 32; rest >>>= 5) text += BASE64[32 + (rest & 31)];
  return text + BASE64[rest];
}
