/** Reports each response that a program's HTTP and HTTP/2 servers send to its `onResponse`. */
import type { EventEmitter } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { isServerError } from '../network/status.ts';
import type { Feature, Thread } from '../runtime/thread.ts';

function isError({ sentHeaders, sentTrailers }: ServerHttp2Stream): boolean {
  const grpcStatus = sentTrailers?.['grpc-status'] ?? sentHeaders['grpc-status'];
  return isServerError(Number(sentHeaders[':status']), Number(grpcStatus));
}

interface Response {
  readonly statusCode: number;
  _finish(): void;
}

export const responsesFeature = ({ program: { onResponse } }: Thread): Feature =>
  onResponse === undefined ? {} : reportingTo(onResponse);

const reportingTo = (onResponse: (isError: boolean) => void): Feature => ({
  loaded: {
    _http_server({ ServerResponse }) {
      const { prototype } = ServerResponse as { readonly prototype: Response };
      const { _finish: finish } = prototype;
      prototype._finish = function () {
        onResponse(this.statusCode >= 500);
        finish.call(this);
      };
    },
    'internal/http2/core'({ ServerHttp2Session }) {
      const { prototype } = ServerHttp2Session as { readonly prototype: EventEmitter };
      const inherited = Object.getPrototypeOf(prototype) as EventEmitter;
      prototype.emit = function (event, ...args: unknown[]) {
        const stream = args[0] as ServerHttp2Stream;
        if (event === 'stream') stream.once('close', () => stream.sentHeaders && onResponse(isError(stream)));
        return inherited.emit.call(this, event, ...args);
      };
    },
  },
});
