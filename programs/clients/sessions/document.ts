/** Reads the OpenAPI document from a file or from the running service. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { wordList } from '../../../sim/base/word-list.ts';
import { ConfigError } from '../../../sim/index.ts';
import { pathFrom } from '../../os/base/host-paths.ts';
import type { Api } from '../openapi/api.ts';
import { readApi } from '../openapi/read.ts';
import type { Task } from './task.ts';
import type { Reply } from './transport.ts';

export type Get = (path: string) => Task<Reply>;

/** The usual places of documents and of the pages that show them. There are few, because services limit request rates. */
export const USUAL_PATHS: readonly string[] = wordList(`
  /docs/ /api-docs/ /swagger/ /api/docs/ /documentation/ /api/ /openapi.json /swagger.json /swagger/doc.json /doc
  /v1/docs/ /api/v1/docs/ /api/swagger/ /docs-json /api-json /docs/json /documentation/json /openapi.yaml /openapi
  /api/openapi.json /api/swagger.json /api/v1/openapi.json /api/v1/swagger/doc.json /reference/ /swagger-ui-init.js
`);

/** A search reads the same document in every run. */
let latest: { readonly text: string; readonly api: Api } | undefined;

function parse(text: string, source: string, read?: (path: string) => string): Api {
  if (latest?.text === text) return latest.api;
  let hasOtherFiles = false;
  const readFile =
    read &&
    ((path: string): string => {
      hasOtherFiles = true;
      return read(path);
    });
  const api = readApi(text, { source, ...(readFile && { readFile }) });
  if (!hasOtherFiles && api.unresolved.length === 0) latest = { text, api };
  return api;
}

/** Returns undefined if `given` is a path on the service. Adds the files that it reads to `uses`. */
export function documentInFile(given: string, folder: string, uses: Map<string, string>): Api | undefined {
  const source = resolve(folder, given);
  const readFile = (path: string): string => {
    const bytes = readFileSync(path);
    uses.set(pathFrom(folder, path), createHash('sha256').update(bytes).digest('hex').slice(0, 16));
    return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes);
  };
  if (statSync(source, { throwIfNoEntry: false })?.isFile()) return parse(readFile(source), source, readFile);
  if (given.startsWith('/')) return undefined;
  throw new ConfigError('httpLoad.openapi', given, "an existing file, or a path on the service that starts with '/'");
}

/** Returns the paths at which the document of a page such as Swagger UI may be. */
function linkedFrom(path: string, page: string): string[] {
  const folder = path.replace(/\/(index\.html)?$/, '');
  const named = [...page.matchAll(/url["']?\s*[:=]\s*["']([\w./-]+)["']/gi)].map(([, link = '']) =>
    link.startsWith('/') ? link : `${folder}/${link}`,
  );
  const beside = ['/swagger-ui-init.js', '/json', '-json', '/doc.json', '/openapi.json', '/swagger.json'];
  return [...named.slice(0, 3), ...beside.map((end) => folder + end)];
}

/** A page may be served only with a final slash. */
const withFolder = (path: string): string[] => (/(?:json|ya?ml|\/)$/.test(path) ? [path] : [path, `${path}/`]);

/** Returns the document and its path, or the reason why there is none. `further` paths are tried after the usual ones. */
export function* documentOnService(
  given: string | true,
  target: URL,
  get: Get,
  further: readonly string[],
): Task<readonly [Api, string] | string> {
  const prefix = target.pathname.replace(/\/$/, '');
  const paths =
    given === true
      ? [...USUAL_PATHS, `${prefix}/docs/`, `${prefix}/openapi.json`, ...further.flatMap(withFolder)]
      : [given];
  const tried = new Set<string>();
  let problem = 'none of the usual paths has an OpenAPI document';
  for (const first of paths) {
    const queue = [first];
    for (const path of queue) {
      if (tried.has(path)) continue;
      tried.add(path);
      const { status, error, body, headers } = yield* get(path);
      if (path === given) problem = `${path} returned no OpenAPI document (${error ?? `status ${status}`})`;
      if (status === undefined || status >= 400) continue;
      const isPage = status >= 300 || /^\s*</.test(body);
      const text = status >= 300 ? String(headers?.['location']) : body;
      if (isPage && path === first && /swagger|redoc|scalar|openapi|rapidoc|index\.html$/i.test(text))
        queue.push(...linkedFrom(path, body));
      if (isPage || !/\bpaths["']?\s*:/.test(body)) continue;
      try {
        return [parse(body, path), path];
      } catch (invalid) {
        if (!(invalid instanceof ConfigError)) throw invalid;
        problem = invalid.message;
      }
    }
  }
  return problem;
}

/** Documents often leave out the prefix of their routes, or have that of a gateway. `probes` are paths that should exist. */
export function* basePathOf(api: Api, probes: readonly string[], target: URL, get: Get): Task<string> {
  for (const base of new Set([api.basePath, target.pathname.replace(/\/$/, ''), '', '/api', '/api/v1', '/v1']))
    for (const path of probes) {
      const { status, body } = yield* get(base + path);
      if (status !== 404 && !(status === 200 && /^\s*</.test(body))) return base;
    }
  return api.basePath;
}
