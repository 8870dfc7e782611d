/** A Redis server on a clock that the test advances, with connections that need no network. */
import { EventEmitter } from 'node:events';
import { createServer } from '../../../services/redis/commands/all.ts';
import { encodeCommand } from '../../../services/redis/protocol/encode.ts';
import { ReplyParser } from '../../../services/redis/protocol/parse.ts';
import { NIL_ARRAY } from '../../../services/redis/protocol/reply.ts';

/** Statuses, errors and doubles become their text, and all aggregates become arrays. */
export function plain(reply) {
  if (reply === NIL_ARRAY) return null;
  const items = Array.isArray(reply) ? reply : reply?.items;
  return items?.map(plain) ?? reply?.text ?? reply?.message ?? reply;
}

export function testServer(options) {
  let now = 1.9e15;
  let seed = 1;
  let accept;
  const timers = new Set();
  const gaps = [];
  const waits = [];
  const host = {
    require: () => ({ createServer: (_, listener) => ((accept = listener), { listen() {} }) }),
    wall: () => now,
    random: () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647,
    after(delay, act) {
      const timer = { at: now + delay, act };
      timers.add(timer);
      return () => timers.delete(timer);
    },
    sessionOf: () => 'test',
    request: (_, text) => ({ waits: () => waits.push(text()), resumes() {}, ends: (result) => [text(), result()] }),
    gap: (reason) => gaps.push(reason),
  };
  const server = createServer(host, options);
  server.listen(6379);
  function advance(ms) {
    const end = now + ms * 1_000;
    for (let next; (next = [...timers].sort((a, b) => a.at - b.at)[0])?.at <= end; next.act()) {
      timers.delete(next);
      now = next.at;
    }
    now = end;
  }
  return { server, timers, gaps, waits, advance, connect: () => connection(accept) };
}

function connection(accept) {
  const parser = new ReplyParser();
  const close = () => (socket.writable = false);
  const socket = Object.assign(new EventEmitter(), { writable: true, destroy: close, destroySoon: close });
  Object.assign(socket, { write: (text) => parser.add(text), setKeepAlive() {}, resume: () => socket });
  accept(socket);
  /** Sends commands, and returns the replies that have arrived. */
  function exchange(commands) {
    if (commands.length > 0) socket.emit('data', Buffer.from(commands.map(encodeCommand).join(''), 'latin1'));
    const replies = [];
    for (let reply; (reply = parser.next()) !== undefined;) replies.push(reply);
    return replies;
  }
  return { socket, exchange, send: (...lines) => exchange(lines.map((line) => line.split(' '))).map(plain) };
}
