/** Recognises GraphQL over HTTP, where the method, the path and the status say nothing about an operation. */
import { isRecord } from '../../../sim/base/objects.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

export interface GraphqlOperation {
  readonly kind: 'query' | 'mutation';
  /** Its root fields, such as `createOrder`. A persisted query has only the client's name for it. */
  readonly name: string;
}

const KEYS = new Set(['query', 'variables', 'operationName', 'extensions', 'id', 'documentId']);
const TOKEN = /"""[^]*?"""|"(?:[^"\\\n]|\\.)*"|#.*|\.\.\.|[@$]?\w+|[^\s,]/g;
const MAX_FIELDS = 3;

/** Returns the tokens outside parentheses, and so leaves out arguments and variables. */
function tokensOf(document: string): string[] {
  let depth = 0;
  return (document.match(TOKEN) ?? []).filter((token) => {
    if (token === '(') depth++;
    if (token === ')') depth--;
    return depth === 0 && !/^[#@)]/.test(token);
  });
}

/** Returns the definitions of a document: the words before each selection set, and the tokens directly inside it. */
function definitionsIn(document: string): { readonly head: string[]; readonly selection: string[] }[] {
  const definitions = [];
  let current = { head: [] as string[], selection: [] as string[] };
  let depth = 0;
  for (const token of tokensOf(document)) {
    if (token === '{') depth++;
    else if (token !== '}') (depth === 0 ? current.head : depth === 1 ? current.selection : []).push(token);
    else if (--depth === 0) {
      definitions.push(current);
      current = { head: [], selection: [] };
    }
  }
  return definitions;
}

function operationOf(message: unknown): GraphqlOperation | undefined {
  if (!isRecord(message) || !Object.keys(message).every((key) => KEYS.has(key))) return undefined;
  const { query, operationName } = message;
  if (typeof query !== 'string') {
    if (typeof operationName !== 'string' || !('extensions' in message || 'variables' in message)) return undefined;
    const isQuery = /^(get|list|fetch|find|search)|query$/i.test(operationName);
    return { kind: isQuery ? 'query' : 'mutation', name: operationName };
  }
  const operations = definitionsIn(query).filter(({ head: [keyword = 'query'] }) =>
    ['query', 'mutation', 'subscription'].includes(keyword),
  );
  const { head = [], selection = [] } = operations.find((one) => one.head[1] === operationName) ?? operations[0] ?? {};
  // A search service may also take a `query` in braces, such as JSON.
  if (selection.length === 0 || !selection.every((token) => /^([a-z_]\w*|:|\.\.\.)$/i.test(token))) return undefined;
  const fields = selection.join(' ').replace(/\.\.\. (on )?\w+|\w+ :|__typename/g, '');
  const name = [...new Set(fields.match(/\w+/g))].slice(0, MAX_FIELDS).join(', ');
  return { kind: head[0] === 'mutation' ? 'mutation' : 'query', name: name || (head[1] ?? 'query') };
}

/** Returns the operation in a request's body, which is JSON data or text, or else in the query of its path. */
export function graphqlOperationIn(path: string, body: unknown): GraphqlOperation | undefined {
  const parameters = Object.fromEntries(new URLSearchParams(/\?(.*)/.exec(path)?.[1]));
  const message = typeof body === 'string' ? (parseJson(body) ?? { query: body }) : (body ?? parameters);
  const batch = [message].flat().map(operationOf);
  if (batch.length === 0 || !batch.every((one) => one !== undefined)) return undefined;
  return {
    kind: batch.some(({ kind }) => kind === 'mutation') ? 'mutation' : 'query',
    name: [...new Set(batch.map(({ name }) => name))].slice(0, MAX_FIELDS).join(', '),
  };
}

/** Returns the `errors` of a response, or of a batch of responses. */
export const graphqlErrorsIn = (body: string): unknown[] =>
  body.includes('"errors"')
    ? [parseJson(body)].flat().flatMap((one) => (isRecord(one) && Array.isArray(one['errors']) ? one['errors'] : []))
    : [];
