/** The global `WebSocket` of a node. */
import { asyncTraitsOf } from '../world/event-loop.ts';
import { LOOKUP_TIME } from './fetch.ts';
import { requestName, type HeaderList } from './frames.ts';
import { ABNORMAL, addStandardMembers, binaryOf, fire, NO_STATUS, SocketProtocol, STATES } from './socket.ts';
import { refuse } from './through-models.ts';
import { currentWebNode, type WebNode } from './web-node.ts';
import { HANDLE } from '../base/values/kinds.ts';

const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;
const LONGEST_REASON = 123;
const KEY_BYTES = 16;

type Protocols = string | readonly string[];

/** Node also takes an object, with headers. */
type Options =
  | Protocols
  | { readonly protocols?: Protocols; readonly headers?: ConstructorParameters<typeof Headers>[0] };

function upgradeHeaders(web: WebNode, url: URL, options: Options): HeaderList {
  const isList = typeof options === 'string' || Symbol.iterator in options;
  const given = isList
    ? { protocols: options }
    : web.isBrowser
      ? { protocols: Object.prototype.toString.call(options) }
      : options;
  const protocols = typeof given.protocols === 'string' ? [given.protocols] : [...(given.protocols ?? [])];
  if (new Set(protocols).size < protocols.length || protocols.some((one) => !TOKEN.test(one)))
    throw new DOMException('Invalid Sec-WebSocket-Protocol value', 'SyntaxError');
  const headers: HeaderList = 'headers' in given ? [...new Headers(given.headers)] : [];
  headers.push(['host', url.host], ['connection', 'upgrade'], ['upgrade', 'websocket']);
  const key = Buffer.from(Array.from({ length: KEY_BYTES }, () => Math.random() * 256)).toString('base64');
  headers.push(['sec-websocket-version', '13'], ['sec-websocket-key', key]);
  if (web.base !== undefined) headers.push(['origin', new URL(web.base).origin]);
  return protocols.length === 0 ? headers : [...headers, ['sec-websocket-protocol', protocols.join(', ')]];
}

function open(web: WebNode, protocol: SocketProtocol, url: URL, headers: HeaderList): void {
  const target = web.resolve(url);
  web.beginAttempt().sent();
  if (target === false) return protocol.terminate(LOOKUP_TIME);
  if (asyncTraitsOf(target) === undefined) throw refuse(web, 'a WebSocket', url.href);
  const end = (protocol.end = web.connect(target, requestName('WS', url.href)));
  const name = `${requestName('WS', url.href)} ${web.hasOpened(url.origin + url.pathname) ? 'reconnect' : 'open'}`;
  end.reader = {
    opened: () => end.write({ type: 'upgrade', url: url.href, headers }, name),
    received: (frame) => protocol.received(frame),
    closed: () => protocol.closed(),
  };
}

export class ClientSocket extends EventTarget {
  static readonly [HANDLE] = true;
  static {
    Object.defineProperty(this, 'name', { value: 'WebSocket' });
    addStandardMembers(this);
  }

  readonly #protocol: SocketProtocol;
  readonly #url: URL;
  #subprotocol = '';
  #binaryType = 'blob';

  constructor(address: string | URL, options: Options = []) {
    super();
    const web = currentWebNode('WebSocket');
    const url = (this.#url = web.parse(address));
    url.protocol = url.protocol.replace(/^http/, 'ws');
    if (!/^wss?:$/.test(url.protocol) || url.href.includes('#'))
      throw new DOMException(`Expected a ws: or wss: URL without a fragment, got ${url.href}`, 'SyntaxError');
    const headers = upgradeHeaders(web, url, options ?? []);
    let hasOpened = false;
    this.#protocol = new SocketProtocol(web.surroundings(), {
      opened: (name) => {
        this.#subprotocol = name;
        hasOpened = true;
        fire(this, 'open');
      },
      received: (type, body) => {
        if (type !== 'message' || this.readyState !== STATES.OPEN) return;
        const data = typeof body === 'string' ? body : binaryOf(body, this.#binaryType);
        this.dispatchEvent(new MessageEvent('message', { data, origin: url.origin }));
      },
      closed: (code, reason) => {
        // A browser's event has no details, and libraries recognise Node by them.
        const details = web.isBrowser ? {} : { message: '', error: new TypeError('the connection has failed') };
        // Chromium fires `error` only for a socket that has failed to open.
        if (code === ABNORMAL && !(web.isBrowser && hasOpened)) fire(this, 'error', details);
        fire(this, 'close', { code, reason, wasClean: code !== ABNORMAL });
      },
    });
    open(web, this.#protocol, url, headers);
  }

  get url(): string {
    return this.#url.href;
  }

  get readyState(): number {
    return this.#protocol.state;
  }

  get protocol(): string {
    return this.#subprotocol;
  }

  get extensions(): string {
    return '';
  }

  get bufferedAmount(): number {
    return 0;
  }

  get binaryType(): string {
    return this.#binaryType;
  }

  set binaryType(type: string) {
    if (type === 'blob' || type === 'arraybuffer') this.#binaryType = type;
  }

  send(data: unknown): void {
    if (this.readyState === STATES.CONNECTING) throw new DOMException('Sent before connected.', 'InvalidStateError');
    this.#protocol.send('message', data);
  }

  close(code?: number, reason?: string): void {
    if (code !== undefined && code !== 1000 && !(code >= 3000 && code <= 4999))
      throw new DOMException('invalid code', 'InvalidAccessError');
    if (Buffer.byteLength(String(reason ?? '')) > LONGEST_REASON)
      throw new DOMException(`Reason must be less than ${LONGEST_REASON} bytes`, 'SyntaxError');
    this.#protocol.close(code ?? (reason ? 1000 : NO_STATUS), String(reason ?? ''));
  }

  /** Reports show it in a node's state. */
  toJSON(): string {
    return `[${Object.keys(STATES)[this.readyState]?.toLowerCase()} WebSocket to ${this.url}]`;
  }
}
