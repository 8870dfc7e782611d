/** Logs the calls on one TCP connection, and tells the threads at both ends which calls they are reading. */
import type { CallParameters, ProgramCall } from '../../sim/trace/call-log.ts';
import { Conversation, type Action } from '../calls/conversation.ts';
import { asSimulator } from '../os/base/as-host.ts';
import { UV_ERRORS } from '../os/base/linux.ts';
import type { Tap, TappedEnd } from '../os/network/network.ts';
import type { Access, Call } from '../os/protocols/decoder.ts';
import type { Context } from './async-context.ts';
import type { AsyncStack } from './async-stack.ts';
import { onlyOf, loggedText, userFrameOf, type LoggedCall } from './call-book.ts';
import type { MachineLog } from './machine-log.ts';
import type { ThreadLog } from './thread-log.ts';

const MAX_BYTES = 4_096;
const MAX_OBJECTS = 16;
const MAX_SELECTORS = 64;
const BINARY = /[^\t\n\r -\xff]/;
/** The message with which a PostgreSQL client asks for the responses so far. */
const FLUSH = 'H\0\0\0\x04';
/** The result of a one-way message that its receiver has read. */
const DELIVERED = 'delivered';
const utf8 = new TextDecoder();

/** Returns the text of a message without its HTTP headers, or undefined if it is binary. */
function readable(bytes: string): string | undefined {
  const [, line, headers = '', body = bytes] = /^(.*HTTP\/1\.[01].*)((?:\r\n.+)*)\r\n\r\n([^]*)/.exec(bytes) ?? [];
  const content = /chunked/i.test(headers) ? body.replace(/(?:^|\r\n)[\da-f]+\r\n/gi, '') : body;
  const isBinary = BINARY.test(content) || /^HTTP\S+ 101\b/.test(bytes);
  const text = isBinary ? '' : utf8.decode(Uint8Array.from(content, (one) => one.charCodeAt(0)));
  return oneLine(`${line?.replace(/HTTP\/1\.[01]/, '') ?? ''} ${text}`) || undefined;
}

const oneLine = (text: string): string => loggedText(text.replace(/\s+/g, ' ').trim());

const appended = (bytes: string, more: string): string => bytes + more.slice(0, MAX_BYTES - bytes.length);

/** A call in an unknown protocol counts as a write, and so does one that only calls a function. */
function accessOf({ name, access, text, isControl }: Call): Pick<ProgramCall, 'access' | 'objects'> {
  const { reads, writes, isOpaque }: Access = access?.() ?? {
    reads: [],
    writes: [],
    isOpaque: name.startsWith('TCP ') || (text !== undefined && !isControl),
  };
  const objects = [...new Set([...writes, ...reads])].slice(0, MAX_OBJECTS).map(loggedText);
  if (objects.length === 0) return isOpaque ? { access: 'write' } : {};
  return { access: writes.length > 0 ? 'write' : 'read', objects };
}

function parametersOf({ parameters }: Call): CallParameters {
  const { key, selectors = [], sql } = parameters === undefined ? {} : asSimulator(parameters);
  const kept = selectors.slice(0, MAX_SELECTORS).map((one) => ({ ...one, value: loggedText(one.value) }));
  return { ...(key && { key: loggedText(key) }), ...(kept.length > 0 && { selectors: kept }), ...(sql && { sql }) };
}

export class ConnectionLog {
  private readonly client: MachineLog;
  private readonly thread: ThreadLog | undefined;
  private readonly conversation: Conversation;
  private readonly place: { readonly to: string; readonly session: string };
  private readonly opener: AsyncStack | undefined;
  private readonly connect: LoggedCall;
  private readonly calls = new WeakMap<object, LoggedCall>();
  /** The calls whose responses the client has not read, and those that the server has not read. */
  private readonly pending = new Set<LoggedCall>();
  private readonly unread = new Set<LoggedCall>();
  private readonly rejected = new WeakSet<LoggedCall>();
  /** The statement that postgres.js has prepared, and will execute once the server has described it. */
  private prepared: { readonly statement: string; readonly context: Context } | undefined;
  private failed: readonly LoggedCall[] = [];
  /** The messages that end when they are read, with their senders. */
  private readonly oneWay = new Map<LoggedCall, MachineLog>();
  /** Why the client can no longer read, once it cannot. */
  private loss: readonly [outcome: 'reset' | 'abandoned', reason: string | undefined] | undefined;

  constructor(client: MachineLog, server: MachineLog['node'], { port, peerPort }: TappedEnd) {
    this.client = client;
    this.thread = client.running;
    this.conversation = new Conversation(client.node, server, peerPort);
    this.conversation.isLogged = true;
    this.place = { to: server.id, session: `${client.node.id}:${port}` };
    const name = `connect ${server.id}:${peerPort}`;
    const context = this.thread?.async.capture() ?? {};
    this.opener = context.stack;
    this.connect = client.begin({ kind: 'connect', ...this.place, name }, context);
    this.pending.add(this.connect);
  }

  clientTap(): Tap {
    const actions: Action[] = [];
    const tap = this.conversation.tap(true, (action) => actions.push(action));
    let written = '';
    return {
      opened: () => this.resume([this.answer(this.connect)]),
      wrote: (bytes, handle) => {
        tap.wrote(bytes);
        written = appended(written, bytes);
        for (const { call } of actions)
          if (call !== undefined) this.send(call as Call, handle, actions.length > 1 ? '' : written);
        if (actions.splice(0).length > 0) written = '';
        if (bytes.endsWith(FLUSH)) this.prepare(bytes, handle);
      },
      read: (bytes) => {
        tap.read(bytes);
        const pushes = this.take(actions.filter(({ verb }) => verb === 'receives'));
        for (const call of pushes) this.received(call, this.client);
        const isPartial = actions.length === 0 && this.pending.size === 1 && !this.conversation.isWebSocket;
        if (isPartial) for (const { data } of this.pending) data.hasPartialResponse = true;
        const responses = this.take(actions).filter((call) => !pushes.includes(call));
        const calls = isPartial ? [...this.pending] : responses.map((call) => this.answer(call));
        if (this.pending.size === 0 && !calls.some((call) => this.rejected.has(call))) this.rejectPrepared(bytes);
        if (calls.length > 0 || pushes.length === 0) this.resume(calls);
        else this.thread?.async.deliver({ parent: onlyOf(pushes), opener: this.opener });
      },
      failed: (error) => {
        this.fail('reset', UV_ERRORS.get(error)?.[0]);
        if (this.client.running === undefined || this.failed[0] === this.connect) this.resume(this.failed);
      },
      closed: () => this.fail('abandoned', this.thread?.thread.hasEnded === true ? 'exit' : 'closed'),
      released: () => this.resume(this.failed),
    };
  }

  serverTap(server: MachineLog): Tap {
    const actions: Action[] = [];
    const tap = this.conversation.tap(false, (action) => actions.push(action));
    let written = '';
    return {
      wrote: (bytes) => {
        tap.wrote(bytes);
        if (!server.isService) written = appended(written, bytes);
        const isSole = actions.filter(({ verb }) => verb !== 'sends').length === 1;
        for (const action of actions) {
          if (action.verb === 'sends') this.push(server, action.call as Call | undefined);
          else this.reply(server, action, isSole ? written : '');
        }
        if (actions.splice(0).length > 0) written = '';
      },
      read: (bytes) => {
        tap.read(bytes);
        const calls = this.take(actions);
        // A handler starts when the headers have arrived.
        const parent = onlyOf(calls.length === 0 && this.unread.size === 1 ? [...this.unread] : calls);
        for (const call of calls) this.received(call, server);
        server.main?.async.deliver({ parent });
        if (parent !== undefined) server.go?.received(parent);
      },
      closed: () => tap.closed(),
    };
  }

  private take(actions: Action[]): LoggedCall[] {
    return actions.splice(0).flatMap(({ call }) => (call && this.calls.get(call)) ?? []);
  }

  private received(call: LoggedCall, receiver: MachineLog): void {
    call.data.receivedAt = receiver.now;
    this.unread.delete(call);
    const sender = this.oneWay.get(call);
    this.oneWay.delete(call);
    if (sender === undefined) return;
    // It counts even if its sender has closed the connection or exited meanwhile.
    sender.open.delete(call);
    delete call.data.reason;
    this.pending.delete(call);
    Object.assign(call.data, { outcome: 'answered', endedAt: receiver.now, result: DELIVERED });
  }

  /** A WebSocket message that responds to no request is a call of the server. */
  private push(server: MachineLog, decoded: Call | undefined): void {
    if (decoded?.text === undefined || server.isService) return;
    const { name, text } = decoded;
    const place = { to: this.client.node.id, session: this.place.session };
    const call = server.begin(
      { kind: 'request', ...place, name, ...accessOf(decoded), text: oneLine(text) },
      server.running?.async.capture() ?? {},
    );
    this.calls.set(decoded, call);
    this.oneWay.set(call, server);
    if (this.loss !== undefined) server.out(() => this.losePushes());
  }

  private losePushes(): void {
    const [outcome, reason] = this.loss ?? [];
    for (const [call, sender] of this.oneWay) {
      if (sender === this.client) continue;
      this.oneWay.delete(call);
      sender.end(call, 'reset', outcome === 'reset' ? reason : undefined);
    }
  }

  private prepare(bytes: string, handle: object | undefined): void {
    const [, text = ''] = [...bytes.matchAll(/P\0[^]{3}\w*\0([^\0]+)/g)].at(-1) ?? [];
    const statement = Buffer.from(text, 'latin1').toString();
    const context = this.client.running?.drivers.preparerOf(handle, statement);
    this.prepared = context && { statement, context };
  }

  /** A statement that the server cannot prepare is never executed, so it would be missing from the log. */
  private rejectPrepared(bytes: string): void {
    if (this.prepared === undefined) return;
    const [, code, message] = /\0VERROR\0C(\w{5})\0M([^\0]*)/.exec(bytes) ?? [];
    if (code === undefined) return;
    const { statement, context } = this.prepared;
    const text = loggedText(statement.replace(/\s+/g, ' '));
    const result = readable(`ERROR ${code}: ${message}`) ?? code;
    const call = this.client.begin({ kind: 'request', ...this.place, name: 'PREPARE', text, result }, context);
    this.client.out(() => this.client.end(call, 'error'));
    this.prepared = undefined;
  }

  private send(decoded: Call, handle: object | undefined, bytes: string): void {
    const { name, words, statement } = decoded;
    const { running } = this.client;
    const { context = {}, promise } = running?.drivers.requesterOf(handle, decoded) ?? {};
    const known = statement ?? decoded.text;
    const text =
      known === undefined
        ? readable(
            words?.reduce((all, word) => appended(all, BINARY.test(word) ? ' (binary)' : ` ${word}`), '') ?? bytes,
          )
        : oneLine(known);
    const call = this.client.begin(
      {
        kind: 'request',
        ...this.place,
        name,
        ...accessOf(decoded),
        ...parametersOf(decoded),
        ...(text !== undefined && { text }),
      },
      context,
      decoded.describe?.(),
    );
    this.prepared = undefined;
    const state = running?.async.stateOf(promise);
    if (state !== undefined) state.settledBy = [call];
    this.calls.set(decoded, call);
    this.pending.add(call);
    this.unread.add(call);
    if (decoded.isOneWay === true) this.oneWay.set(call, this.client);
  }

  private reply(server: MachineLog, { call: decoded, verb, text }: Action, bytes: string): void {
    const call = decoded && this.calls.get(decoded);
    if (call === undefined) return;
    if (verb === 'rejects') this.rejected.add(call);
    const context = server.running?.async.capture();
    const frame = userFrameOf(context?.stack?.directFrames ?? []);
    const result = text === undefined ? readable(bytes) : oneLine(text);
    if (call.data.result === DELIVERED) this.awaitResponse(call);
    server.out(() =>
      Object.assign(
        call.data,
        { repliedAt: server.now },
        frame && { replyFrame: server.book.indexOf(frame) },
        result && { result },
      ),
    );
  }

  /** Reopens a message that counted as one-way until the server responded to it. */
  private awaitResponse(call: LoggedCall): void {
    delete call.data.endedAt;
    call.data.outcome = 'unanswered';
    this.client.open.add(call);
    this.pending.add(call);
    if (this.loss !== undefined) this.fail(...this.loss);
  }

  private answer(call: LoggedCall): LoggedCall {
    // In an unknown protocol, a request can take several writes.
    for (const one of call.data.name.startsWith('TCP ') ? this.pending : [call]) {
      if (one.data.id > call.data.id) break;
      this.pending.delete(one);
      delete one.data.hasPartialResponse;
      this.client.end(one, this.rejected.has(one) ? 'error' : 'answered');
    }
    return call;
  }

  private fail(outcome: 'reset' | 'abandoned', reason: string | undefined): void {
    this.loss ??= [outcome, reason];
    this.losePushes();
    if (this.pending.size === 0) return;
    this.failed = [...this.pending];
    this.pending.clear();
    for (const call of this.failed) this.client.end(call, outcome, reason);
  }

  private resume(previous: readonly LoggedCall[]): void {
    for (const call of previous) call.noticedAt = this.client.now;
    this.thread?.async.deliver({ ...onlyOf(previous)?.cause, previous, opener: this.opener, isTentative: true });
  }
}
