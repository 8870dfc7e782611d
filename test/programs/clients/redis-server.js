/** A small Redis: keys and values, transactions, both versions of its protocol. Each change is on the disk, synced, before it is answered. */
import fs from 'node:fs';
import net from 'node:net';

const LOG = 'changes.log';

const values = new Map();
const apply = ([key, value]) => (value === null ? values.delete(key) : values.set(key, value));
if (fs.existsSync(LOG))
  for (const line of fs.readFileSync(LOG, 'utf8').split('\n').slice(0, -1)) apply(JSON.parse(line));
const log = fs.openSync(LOG, 'a');

function change(key, value) {
  apply([key, value]);
  fs.writeSync(log, `${JSON.stringify([key, value])}\n`);
  fs.fsyncSync(log);
}

const OK = { simple: 'OK' };

function count(key, amount) {
  const before = Number(values.get(key) ?? 0);
  if (!Number.isSafeInteger(before)) return new Error('ERR value is not an integer or out of range');
  change(key, String(before + Number(amount)));
  return before + Number(amount);
}

function set(key, value, ...options) {
  const words = options.map((option) => option.toUpperCase());
  const before = values.get(key) ?? null;
  const isMet = !(words.includes('NX') && before !== null) && !(words.includes('XX') && before === null);
  if (isMet) change(key, value);
  if (words.includes('GET')) return before;
  return isMet ? OK : null;
}

const COMMANDS = {
  GET: (key) => values.get(key) ?? null,
  MGET: (...keys) => keys.map((key) => values.get(key) ?? null),
  SET: set,
  DEL: (...keys) => keys.filter((key) => values.has(key) && (change(key, null), true)).length,
  INCR: (key) => count(key, 1),
  INCRBY: count,
  PING: () => ({ simple: 'PONG' }),
  INFO: () => 'redis_version:7.0.0\r\nloading:0\r\n',
  CLIENT: () => OK,
  SELECT: () => OK,
  EXPIRE: (key) => Number(values.has(key)),
};

function run([name, ...args]) {
  const command = COMMANDS[name.toUpperCase()];
  return command === undefined ? new Error(`ERR unknown command '${name}'`) : command(...args);
}

/** The state of one client connection. */
class Conversation {
  protocol = 2;
  /** Commands that wait for EXEC. */
  queued = undefined;

  answer([name, ...args]) {
    switch (name.toUpperCase()) {
      case 'HELLO':
        this.protocol = Number(args[0] ?? this.protocol);
        return new Map([
          ['server', 'redis'],
          ['version', '7.0.0'],
          ['proto', this.protocol],
        ]);
      case 'MULTI':
        this.queued = [];
        return OK;
      case 'EXEC': {
        const all = this.queued;
        this.queued = undefined;
        return all?.map(run) ?? new Error('ERR EXEC without MULTI');
      }
      case 'DISCARD':
        this.queued = undefined;
        return OK;
      default:
        if (this.queued === undefined) return run([name, ...args]);
        this.queued.push([name, ...args]);
        return { simple: 'QUEUED' };
    }
  }

  write(reply) {
    if (reply === null) return this.protocol === 3 ? '_\r\n' : '$-1\r\n';
    if (reply instanceof Error) return `-${reply.message}\r\n`;
    if (typeof reply === 'number') return `:${reply}\r\n`;
    if (typeof reply === 'string') return `$${Buffer.byteLength(reply)}\r\n${reply}\r\n`;
    if (reply instanceof Map) {
      const parts = [...reply].flat().map((part) => this.write(part));
      return (this.protocol === 3 ? `%${reply.size}` : `*${parts.length}`) + `\r\n${parts.join('')}`;
    }
    if (Array.isArray(reply)) return `*${reply.length}\r\n${reply.map((part) => this.write(part)).join('')}`;
    return `+${reply.simple}\r\n`;
  }
}

/** Returns the first command in `text` and its end, or undefined if it is incomplete. */
function commandIn(text) {
  let at = 0;
  const line = () => {
    const end = text.indexOf('\r\n', at);
    if (end < 0) return undefined;
    const found = text.slice(at, end);
    at = end + 2;
    return found;
  };
  const size = line();
  if (size === undefined) return undefined;
  const words = [];
  while (words.length < Number(size.slice(1))) {
    const length = line();
    if (length === undefined || text.length < at + Number(length.slice(1)) + 2) return undefined;
    words.push(text.slice(at, at + Number(length.slice(1))));
    at += Number(length.slice(1)) + 2;
  }
  return { words, end: at };
}

net
  .createServer((socket) => {
    const conversation = new Conversation();
    let text = '';
    socket.setEncoding('latin1');
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk) => {
      text += chunk;
      for (let next = commandIn(text); next !== undefined; next = commandIn(text)) {
        text = text.slice(next.end);
        socket.write(conversation.write(conversation.answer(next.words)));
      }
    });
  })
  .listen(Number(process.env.PORT ?? 6379));
