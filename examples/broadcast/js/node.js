// The Maelstrom protocol: one JSON message per line on stdin and stdout.
import { createInterface } from 'node:readline';

let self;
let lastId = 0;
const waiting = new Map();

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

/** Sends a request. Resolves to the body of the reply, or to undefined after `timeout` milliseconds. */
export function rpc(dest, body, timeout) {
  const id = ++lastId;
  send(dest, { ...body, msg_id: id });
  return new Promise((resolve) => {
    const timer = setTimeout(() => waiting.get(id)(undefined), timeout);
    waiting.set(id, (reply) => {
      waiting.delete(id);
      clearTimeout(timer);
      resolve(reply);
    });
  });
}

/** Calls the handler for the type of each request, and replies with the fields that it returns. */
export function serve(handlers) {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, body } = JSON.parse(line);
    if (body.in_reply_to !== undefined) return waiting.get(body.in_reply_to)?.(body);
    if (body.type === 'init') self = body.node_id;
    const fields = body.type === 'init' ? {} : handlers[body.type](body, { src, self });
    send(src, { ...fields, type: `${body.type}_ok`, in_reply_to: body.msg_id });
  });
}
