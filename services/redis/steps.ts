/** Names Redis commands, each with the pattern of its first key: `HSET order:*`. */
import { createHash } from 'node:crypto';
import { accessOf, commandParameters, findCommand } from './access.ts';
import { keysOf } from './core/command.ts';
import { ReplyParser, RequestParser } from './protocol/parse.ts';
import { Aggregate, RedisError, type Reply } from './protocol/reply.ts';
import { listed, type Access, type Call, type Decoder, type Messages } from '../../programs/os/protocols/decoder.ts';
import { maskedKey } from '../../programs/os/protocols/masks.ts';

export const REDIS_REQUEST = /^\*\d+\r\n\$/;

const withKey = (name: string, key: string | undefined): string =>
  key === undefined ? name : `${name} ${maskedKey(key)}`;

/** A script is named by the start of its SHA-1, whether the client sends its text or its hash. */
function nameOf(words: readonly string[]): string {
  const [first = '', second = ''] = words;
  const name = first.toUpperCase();
  const key = Number(words[2]) > 0 ? words[3] : undefined;
  if (/^EVALSHA(_RO)?$/.test(name)) return withKey(`EVAL ${second.slice(0, 7).toLowerCase()}`, key);
  if (/^EVAL(_RO)?$/.test(name))
    return withKey(`EVAL ${createHash('sha1').update(second, 'latin1').digest('hex').slice(0, 7)}`, key);
  if (/^FCALL(_RO)?$/.test(name)) return withKey(`FCALL ${second}`, key);
  if (/^(S?PUBLISH|[PS]?SUBSCRIBE)$/.test(name)) return withKey(name, second);
  if (/^(CLIENT|SCRIPT|FUNCTION|SENTINEL)$/.test(name)) return `${name} ${second.toUpperCase()}`;
  const command = findCommand(words);
  if (command === undefined) return maskedKey(name);
  return withKey(command.name.replace('|', ' ').toUpperCase(), keysOf(command, words)[0]);
}

interface Pending {
  /** In lower case. */
  readonly command: string;
  /** Absent for the commands that a transaction queues. */
  readonly call: Call | undefined;
}

/** A transaction is one call, which is named after its commands: `EXEC INCR count, RPUSH jobs`. */
export class RedisDecoder implements Decoder {
  private readonly messages: Messages;
  private readonly requests = new RequestParser();
  private readonly replies = new ReplyParser();
  private readonly pending: Pending[] = [];
  private queued: (readonly string[])[] | undefined;
  private hasSubscribed = false;

  constructor(messages: Messages) {
    this.messages = messages;
  }

  fromClient(bytes: string): void {
    this.requests.add(bytes);
    for (let words; (words = this.requests.next()) !== undefined;) {
      const command = words[0]?.toLowerCase() ?? '';
      const { queued } = this;
      const describe = queued && (() => `${command.toUpperCase()} ${queued.map((one) => one.join(' ')).join(', ')}`);
      const access = (): Access => accessOf(command === 'exec' ? (queued ?? []) : [words]);
      const content = { words, describe, access, parameters: () => commandParameters(words) };
      const name = this.callName(command, words);
      this.pending.push({
        command,
        call: name === undefined ? undefined : this.messages.request(name, undefined, content),
      });
      this.hasSubscribed ||= command.endsWith('subscribe');
      if (/^(p?sync|monitor)$/.test(command)) return this.messages.upgraded();
    }
  }

  fromServer(bytes: string): void {
    this.replies.add(bytes);
    for (let reply; (reply = this.replies.next()) !== undefined;) {
      const [kind = '', channel] = this.pushed(reply);
      if (kind.endsWith('message')) this.messages.message(withKey('message', channel));
      // A command that subscribes to several channels gets a confirmation for each.
      if (kind !== '' && kind !== this.pending[0]?.command) continue;
      const call = this.pending.shift()?.call;
      if (call !== undefined) this.messages.response(call, reply instanceof RedisError);
    }
  }

  private callName(command: string, words: readonly string[]): string | undefined {
    const { queued } = this;
    if (command === 'multi') return void (this.queued = []);
    if (queued === undefined) return nameOf(words);
    if (command !== 'exec' && command !== 'discard') return void queued.push(words);
    this.queued = undefined;
    return `${command.toUpperCase()} ${listed(queued.map(nameOf))}`.trimEnd();
  }

  /** Returns the kind and the channel of a message that the server sends by itself, and nothing for other replies. */
  private pushed(reply: Reply): readonly (string | undefined)[] {
    const isPush = reply instanceof Aggregate && reply.kind === 'push';
    const items: readonly Reply[] = isPush ? reply.items : this.hasSubscribed && Array.isArray(reply) ? reply : [];
    const words = items.slice(0, 2).map((item) => (typeof item === 'string' ? item : undefined));
    return isPush || /^[ps]?(message|(un)?subscribe)$/.test(words[0] ?? '') ? words : [];
  }
}
