/** Reports each response that a program's HTTP and HTTP/2 servers send to its `onResponse`. */
import type { EventEmitter } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { isServerError } from '../os/network/status.ts';
import type { Feature, Thread } from './runtime/thread.ts';

const statusesOf = ({ sentHeaders, sentTrailers }: ServerHttp2Stream): [status: number, grpcStatus: number] => [
  Number(sentHeaders[':status']),
  Number(sentTrailers?.['grpc-status'] ?? sentHeaders['grpc-status'] ?? 0),
];

interface Response {
  readonly statusCode: number;
  _finish(): void;
}

export function responsesFeature({ program: { onResponse }, machine }: Thread): Feature {
  if (onResponse === undefined) return {};
  return reportingTo((status, grpcStatus) => {
    onResponse(isServerError(status, grpcStatus));
    machine.responded(status < 400 && grpcStatus === 0);
  });
}

const reportingTo = (onResponse: (status: number, grpcStatus: number) => void): Feature => ({
  loaded: {
    _http_server({ ServerResponse }) {
      const { prototype } = ServerResponse as { readonly prototype: Response };
      const { _finish: finish } = prototype;
      prototype._finish = function () {
        onResponse(this.statusCode, 0);
        finish.call(this);
      };
    },
    'internal/http2/core'({ ServerHttp2Session }) {
      const { prototype } = ServerHttp2Session as { readonly prototype: EventEmitter };
      const inherited = Object.getPrototypeOf(prototype) as EventEmitter;
      prototype.emit = function (event, ...args: unknown[]) {
        const stream = args[0] as ServerHttp2Stream;
        if (event === 'stream') stream.once('close', () => stream.sentHeaders && onResponse(...statusesOf(stream)));
        return inherited.emit.call(this, event, ...args);
      };
    },
  },
});
