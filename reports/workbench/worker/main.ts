/** The entry point of the worker, which handles one request at a time. */
import type { Ask, Told } from '../messages.ts';
import { answer } from './handle-request.ts';

interface Port {
  onmessage: ((event: { readonly data: Ask }) => void) | null;
  postMessage(told: Told): void;
}

const port = globalThis as unknown as Port;
port.onmessage = ({ data }) => answer(data, (told) => port.postMessage(told));
