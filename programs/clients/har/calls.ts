/** Reads the entries of HAR 1.2, with the extensions and omissions of Chrome, Firefox, Safari and Playwright. */
import * as v from 'valibot';
import { isWrite } from '../sessions/exchange.ts';
import { graphqlOperationIn, type GraphqlOperation } from '../sessions/graphql.ts';
import { bodyOf, type Body } from './bodies.ts';
import { rejectHar, type HarFile } from './file.ts';

/** A recorded request and its response. Header names are in lower case. */
export interface Call {
  readonly method: string;
  readonly url: URL;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Body | undefined;
  /** Whether the request had a body that the recording lacks, or a binary one. */
  readonly lacksBody: boolean;
  readonly graphql: GraphqlOperation | undefined;
  /** It is 0 or -1 if no response arrived. */
  readonly status: number;
  readonly responseHeaders: readonly (readonly [name: string, value: string])[];
  /** The browser's kind of resource, such as `fetch` or `script`, or an empty string. */
  readonly resourceType: string;
  readonly mimeType: string;
  /** Returns the body of the response, or undefined if it was not recorded. */
  readonly response: () => string | undefined;
}

const text = v.nullish(v.string(), '');
const maybe = v.pipe(
  v.nullish(v.string()),
  v.transform((value) => value ?? undefined),
);
const headers = v.nullish(
  v.array(v.object({ name: v.string(), value: v.nullish(v.union([v.string(), v.number()]), '') })),
  [],
);
const CONTENT = { mimeType: text, text: v.optional(maybe), encoding: text, _file: text };
const PARAMETER = v.object({ name: text, value: text, fileName: v.optional(maybe), contentType: v.optional(maybe) });

const ENTRY = v.object({
  startedDateTime: text,
  _resourceType: text,
  request: v.object({
    method: v.pipe(v.string(), v.regex(/^[a-z]+$/i)),
    url: v.string(),
    headers,
    postData: v.nullish(v.object({ ...CONTENT, params: v.nullish(v.array(PARAMETER), []) }), {}),
  }),
  response: v.nullish(
    v.object({
      status: v.nullish(v.number(), 0),
      headers,
      redirectURL: text,
      content: v.nullish(v.object({ ...CONTENT, size: v.nullish(v.number(), 0) }), {}),
    }),
    {},
  ),
});
const HAR = v.object({ log: v.object({ entries: v.array(ENTRY) }) });

type Entry = v.InferOutput<typeof ENTRY>;

function textOf(
  content: Entry['request']['postData'] | Entry['response']['content'],
  har: HarFile,
): string | undefined {
  const { text: own, encoding, _file: attached } = content;
  if (attached !== '' && !own) return har.attachment(attached)?.toString();
  return encoding === 'base64' && own !== undefined ? Buffer.from(own, 'base64').toString() : own;
}

/** Firefox joins the values of a repeated header with line breaks. */
const pairsOf = (list: Entry['request']['headers']): (readonly [string, string])[] =>
  list.flatMap(({ name, value }) => `${value}`.split('\n').map((line) => [name.toLowerCase(), line] as const));

function callOf({ request, response, _resourceType: resourceType }: Entry, har: HarFile): Call {
  const { postData } = request;
  const url = new URL(request.url);
  const sent = new Map<string, string>();
  // HTTP/2 sends each cookie as a header of its own.
  for (const [name, value] of pairsOf(request.headers))
    sent.set(name, name === 'cookie' && sent.has(name) ? `${sent.get(name)}; ${value}` : value);
  if (!sent.has('content-type') && postData.mimeType !== '') sent.set('content-type', postData.mimeType);
  const sentText = textOf(postData, har) ?? '';
  const body = bodyOf(sent.get('content-type') ?? '', sentText, postData.params);
  const message = body?.kind === 'json' ? body.data : body?.kind === 'text' ? body.text : undefined;
  const received = pairsOf(response.headers);
  if (response.redirectURL !== '' && !received.some(([name]) => name === 'location'))
    received.push(['location', response.redirectURL]);
  let content: readonly [string | undefined] | undefined;
  return {
    method: request.method.toUpperCase(),
    url,
    headers: sent,
    body,
    lacksBody: body === undefined && (sentText !== '' || Number(sent.get('content-length')) > 0),
    graphql: graphqlOperationIn(url.search, message),
    status: response.status,
    responseHeaders: received,
    resourceType: resourceType.toLowerCase(),
    mimeType: response.content.mimeType,
    response: () => (content ??= [textOf(response.content, har) ?? (response.content.size === 0 ? '' : undefined)])[0],
  };
}

const startOf = ({ startedDateTime }: Entry): number => Date.parse(startedDateTime);

const hasBody = ({ request: { postData } }: Entry): boolean =>
  Boolean(postData.text) || postData.params.length > 0 || postData['_file'] !== '';

/** Returns a URL without its fragment. */
const addressOf = (url: string, base?: string): string | undefined => URL.parse(url, base)?.href.replace(/#.*/, '');

/**
 * Safari dates a redirected request by the time since the recording began, which gives a date in 1970, and leaves its
 * body on the last request of the chain. Going backwards passes the date and the body up a chain of any length.
 */
function restoreRedirects(entries: readonly Entry[]): void {
  const isDated = (entry: Entry): boolean => startOf(entry) >= Date.UTC(1980, 0);
  const later = new Map<string | undefined, Entry>();
  let neighbour = entries.findLast(isDated);
  for (const entry of entries.toReversed()) {
    const { request, response } = entry;
    const location = response.redirectURL || pairsOf(response.headers).find(([name]) => name === 'location')?.[1];
    if (response.status >= 300 && response.status < 400 && location) {
      const next = later.get(addressOf(location, request.url));
      if (!isDated(entry) && neighbour !== undefined) entry.startedDateTime = (next ?? neighbour).startedDateTime;
      if (next?.request.method === 'GET' && hasBody(next) && !hasBody(entry))
        [request.postData, next.request.postData] = [next.request.postData, request.postData];
    }
    if (isDated(entry)) neighbour = entry;
    later.set(addressOf(request.url), entry);
  }
}

/** Returns the HTTP requests in the order in which they started. @throws ConfigError if the data is not a HAR. */
export function callsIn(har: HarFile, file: string): Call[] {
  const result = v.safeParse(HAR, har.data, { abortEarly: true });
  if (!result.success) {
    const [issue] = result.issues;
    const place = v.getDotPath(issue)?.replace(/\.(\d+)/g, '[$1]') ?? 'log';
    rejectHar(file, `a HAR file, but ${place} is ${issue.input === undefined ? 'missing' : 'invalid'}`);
  }
  const entries = result.output.log.entries.filter(
    ({ request: { url } }) => /^https?:/i.test(url) && URL.canParse(url),
  );
  restoreRedirects(entries);
  if (entries.every((one) => !Number.isNaN(startOf(one)))) entries.sort((a, b) => startOf(a) - startOf(b));
  return entries.map((entry) => callOf(entry, har));
}

export const headerOf = ({ responseHeaders }: Call, name: string): string | undefined =>
  responseHeaders.find(([own]) => own === name)?.[1];

export const changesData = ({ method, graphql }: Call): boolean => isWrite({ method, graphql: graphql?.kind });
