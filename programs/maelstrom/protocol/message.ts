/** The messages of Maelstrom's protocol: one JSON object per line, with a sender, a recipient and a body. */
import { isRecord } from '../../../sim/base/objects.ts';
import { excerptOf, formatJson, isInteger, parseJson, type Json, type JsonObject } from './json.ts';

/** The body of a message. Nodes may send each other any fields, so even `type` can be missing. */
export type Body = JsonObject;

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** The deepest nesting that Maelstrom's JSON parser accepts. */
const MAX_DEPTH = 1000;
const TOO_DEEP = `it is nested more than ${MAX_DEPTH} levels deep`;

function isTooDeep(value: Json | undefined, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth >= MAX_DEPTH || Object.values(value).some((item) => isTooDeep(item, depth + 1));
}

/** Parses a line of a node's standard output. Returns the message, or a phrase that says why the line is not one. */
export function parseMessage(line: string): Message | string {
  let value: Json;
  try {
    value = parseJson(line);
  } catch (error) {
    // The reviver for large numbers overflows the stack only far beyond the limit.
    return (error as Error).name === 'RangeError' ? TOO_DEEP : 'it is not JSON';
  }
  if (line.length > 2 * MAX_DEPTH && isTooDeep(value, 0)) return TOO_DEEP;
  if (!isRecord(value)) return 'it is not a JSON object with the fields src, dest and body';
  const { src, dest, body = null, id, ...others } = value;
  if (typeof src !== 'string') return `src: got ${excerptOf(src)}, expected the sender's id as a string`;
  if (typeof dest !== 'string') return `dest: got ${excerptOf(dest)}, expected the recipient's id as a string`;
  if (body !== null && !isRecord(body)) return `body: got ${excerptOf(body)}, expected an object`;
  if (id !== undefined && !isInteger(id)) return `id: got ${excerptOf(id)}, expected an integer or no id`;
  const [other] = Object.keys(others);
  if (other !== undefined) return `${excerptOf(other)} is not a field of a message; move it into the body`;
  return { src, dest, body: body ?? {} };
}

/** Returns the line for a node's standard input, without the newline. `id` is the network's number for the message. */
export const formatMessage = ({ src, dest, body }: Message, id?: number): string => formatJson({ id, src, dest, body });
