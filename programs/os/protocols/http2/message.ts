/** Checks that the header blocks and data of a stream form a valid HTTP message (RFC 9113, section 8), as nghttp2 does. */
import type { Field } from './hpack.ts';

const NAME = /^:?[a-z0-9!#$%&'*+.^_`|~-]+$/;
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;
const OUTER_WHITESPACE = /^[ \t]|[ \t]$/;
const AUTHORITY = /^[\w!$%&'()*+,.:;=@[\]~-]*$/;
const SYNTAX = new Map([
  [':method', /^[\w!#$%&'*+.^`|~-]+$/],
  [':path', /^[\x21-\x7e\x80-\xff]*$/],
  [':scheme', /^[a-z][a-z0-9+.-]*$/i],
  [':status', /^(?!101)[1-9]\d\d$/],
  [':authority', AUTHORITY],
  ['host', AUTHORITY],
]);
const CONNECTION_SPECIFIC = new Set(['connection', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);
const OF_REQUESTS = [':method', ':scheme', ':authority', ':path'];

export interface MessageRules {
  /** Whether a request may have `:protocol` (RFC 8441). */
  readonly allowsProtocol: boolean;
  /** Whether a field is dropped if its value begins or ends with whitespace. */
  readonly isStrict: boolean;
}

interface Block {
  readonly fields: Field[];
  /** The values of the fields that may appear only once. */
  readonly single: ReadonlyMap<string, string>;
}

/** Drops invalid regular fields. Returns undefined if the block is malformed. */
function readBlock(all: readonly Field[], pseudo: readonly string[], isStrict: boolean): Block | undefined {
  const fields: Field[] = [];
  const single = new Map<string, string>();
  let hasRegular = false;
  for (const field of all) {
    const { name, value } = field;
    const isPseudo = name.startsWith(':');
    const isValid =
      NAME.test(name) && (SYNTAX.get(name) ?? VALUE).test(value) && !(isStrict && OUTER_WHITESPACE.test(value));
    if (isPseudo && (!isValid || hasRegular || !pseudo.includes(name))) return undefined;
    hasRegular ||= !isPseudo;
    if (!isValid && /[A-Z]/.test(name)) return undefined;
    if (!isValid) continue;
    if (CONNECTION_SPECIFIC.has(name) || (name === 'te' && value.toLowerCase() !== 'trailers')) return undefined;
    if (name === 'content-length' && !/^\d+$/.test(value)) return undefined;
    if (isPseudo || name === 'content-length' || (name === 'host' && pseudo.includes(':authority'))) {
      if (single.has(name) || value === '') return undefined;
      single.set(name, value);
    }
    fields.push(field);
  }
  return { fields, single };
}

function isCompleteRequest(single: Block['single']): boolean {
  const [method, scheme, authority, path] = OF_REQUESTS.map((name) => single.get(name));
  if (single.has(':protocol')) {
    if (method !== 'CONNECT' || authority === undefined) return false;
  } else if (method === 'CONNECT') return authority !== undefined && scheme === undefined && path === undefined;
  if (method === undefined || scheme === undefined || path === undefined) return false;
  if (authority === undefined && !single.has('host')) return false;
  return !/^https?$/i.test(scheme) || path.startsWith('/') || (method === 'OPTIONS' && path === '*');
}

/** The incoming message of one stream. The methods for header blocks return the valid fields, or undefined if it is malformed. */
export class Message {
  /** The method of the request, which determines whether the response has a body. */
  method: string | undefined;
  /** Whether the last response was informational. */
  awaitsFinalResponse = false;
  /** The number of bytes that are missing according to `content-length`. */
  private missing: number | undefined;

  request(all: readonly Field[], rules: MessageRules, isPromise: boolean): Field[] | undefined {
    const block = readBlock(all, rules.allowsProtocol ? [...OF_REQUESTS, ':protocol'] : OF_REQUESTS, rules.isStrict);
    if (block === undefined || !isCompleteRequest(block.single)) return undefined;
    this.method = block.single.get(':method');
    if (this.method === 'CONNECT') return isPromise ? undefined : block.fields;
    const length = block.single.get('content-length');
    if (length !== undefined && !isPromise) this.missing = Number(length);
    return block.fields;
  }

  response(all: readonly Field[], rules: MessageRules): Field[] | undefined {
    const block = readBlock(all, [':status'], rules.isStrict);
    if (!block?.single.has(':status')) return undefined;
    const status = Number(block.single.get(':status'));
    const length = block.single.get('content-length');
    this.awaitsFinalResponse = status < 200;
    if (status < 200) return length === undefined ? block.fields : undefined;
    if (status === 204 && length !== undefined && length !== '0') return undefined;
    const isTunnel = this.method === 'CONNECT';
    if (this.method === 'HEAD' || status === 204 || status === 304) this.missing = 0;
    else if (length !== undefined && !isTunnel) this.missing = Number(length);
    const hasNoLength = status === 204 || (isTunnel && status < 300);
    return hasNoLength ? block.fields.filter(({ name }) => name !== 'content-length') : block.fields;
  }

  trailers(all: readonly Field[], rules: MessageRules): Field[] | undefined {
    return readBlock(all, [], rules.isStrict)?.fields;
  }

  /** Counts bytes of the body. Returns false if the message cannot have them. */
  data(size: number): boolean {
    if (this.missing !== undefined) this.missing -= size;
    return !this.awaitsFinalResponse && (this.missing ?? 0) >= 0;
  }

  /** Whether the message may end here. */
  get isComplete(): boolean {
    return !this.awaitsFinalResponse && (this.missing ?? 0) === 0;
  }
}
