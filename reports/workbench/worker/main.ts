/** The entry point of the worker, which handles one request at a time. */
import type { WorkerRequest, WorkerMessage } from '../messages.ts';
import { handleRequest } from './handle-request.ts';

interface Port {
  onmessage: ((event: { readonly data: WorkerRequest }) => void) | null;
  postMessage(reported: WorkerMessage): void;
}

const port = globalThis as unknown as Port;
port.onmessage = ({ data }) => handleRequest(data, (reported) => port.postMessage(reported));
