/** A Maelstrom message as the payload of a simulated message. */
import type { Cascade } from './cascade.ts';
import { toPlain } from './protocol/json.ts';
import { formatMessage, type Message } from './protocol/message.ts';

const LONGEST_NAME = 60;

export class Packet {
  readonly message: Message;
  readonly cascade: Cascade;
  readonly #id: number;
  /** The line that its sender printed, if that is a program. */
  private readonly source: string | undefined;

  constructor(message: Message, id: number, cascade: Cascade, source: string | undefined) {
    this.message = message;
    this.#id = id;
    this.cascade = cascade;
    this.source = source;
  }

  /** The name of the message in traces. Names that start with a slash are reserved for the simulator's own messages. */
  get name(): string {
    const { type } = this.message.body;
    if (typeof type !== 'string' || type === '') return 'message';
    return (type.startsWith('/') ? `"${type}"` : type).slice(0, LONGEST_NAME);
  }

  /** The line for the recipient's standard input. It reuses the sender's text if that only lacks the id. */
  get line(): string {
    const { message, source } = this;
    const id = this.#id;
    const isReusable =
      source?.startsWith('{') === true && message.body['type'] !== undefined && !source.includes('"id"');
    return `${isReusable ? `{"id":${id},${source.slice(1)}` : formatMessage(message, id)}\n`;
  }

  /** Traces show the body. It is converted only in recorded runs. */
  toJSON(): unknown {
    return toPlain(this.message.body);
  }
}
