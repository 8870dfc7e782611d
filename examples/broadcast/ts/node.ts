// The Maelstrom protocol: one JSON message per line on stdin and stdout.
import { createInterface } from 'node:readline';

export type Body =
  | { type: 'init'; node_id: string }
  | { type: 'topology'; topology: Record<string, string[]> }
  | { type: 'broadcast'; message: number }
  | { type: 'read' }
  | { type: 'gossip' | 'gossip_ok'; messages: number[] };

export interface Message {
  src: string;
  dest: string;
  body: Body & { msg_id?: number };
}

let self = '';

export const send = (dest: string, body: object): void => console.log(JSON.stringify({ src: self, dest, body }));

export const reply = ({ src, body }: Message, fields: object = {}): void =>
  send(src, { ...fields, type: `${body.type}_ok`, in_reply_to: body.msg_id });

/** Calls `handle` for each message other than `init`. */
export function serve(handle: (message: Message) => void): void {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const message = JSON.parse(line) as Message;
    if (message.body.type !== 'init') return handle(message);
    self = message.body.node_id;
    reply(message);
  });
}
