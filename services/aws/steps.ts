/** Names the requests of S3 and SQS by operation, with the bucket or the queue, and declares what they read and write. */
import { s3OperationOf } from './s3/api.ts';
import { sqsActionOf } from './sqs/api.ts';
import type { Access } from '../../programs/os/protocols/decoder.ts';
import { isSafeMethod, type HttpRequest } from '../../programs/os/protocols/http.ts';
import { maskedKey } from '../../programs/os/protocols/masks.ts';

interface AwsCall {
  readonly isSqs: boolean;
  readonly operation: string;
  /** The bucket or the queue. It is empty if the call has none. */
  readonly subject: string;
}

function callOf({ method, target, headers, body }: HttpRequest, product: string, machine: string): AwsCall {
  const [path = ''] = target.split('?', 1);
  const query = new Map(new URLSearchParams(target.slice(path.length)));
  const hostname = (headers['host'] ?? '').replace(/\.?(:\d*)?$/, '').toLowerCase();
  const head = { method, path, query, headers, hostname };
  const sqs = product === 's3' ? undefined : sqsActionOf({ ...head, body: Buffer.from(body, 'latin1') });
  const isSqs = sqs !== undefined && (sqs[0] !== '' || product === 'sqs');
  const [operation, subject] = isSqs ? sqs : s3OperationOf(head, [machine.toLowerCase()]);
  return { isSqs, operation: operation || method, subject };
}

/** `product` is `s3`, `sqs` or `aws`, and `machine` is the name of the service's machine. */
export function awsCallName(request: HttpRequest, product: string, machine: string): string {
  const { operation, subject } = callOf(request, product, machine);
  return `${operation} ${maskedKey(subject)}`.trimEnd();
}

/** Receiving a message reads its queue, and a copy also reads the bucket of its source. */
export function awsAccess(request: HttpRequest, product: string, machine: string): Access {
  const { isSqs, operation, subject } = callOf(request, product, machine);
  const own = subject === '' ? [] : [subject];
  if (isSqs ? /^(Receive|Get|List)/.test(operation) : isSafeMethod(request.method)) return { reads: own, writes: [] };
  const { 'x-amz-copy-source': source = '', 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = request.headers;
  const copied = /^\/?([^/%]+)/.exec(source)?.slice(1) ?? [];
  return { reads: [...new Set([...copied, ...((ifMatch ?? ifNoneMatch) ? own : [])])], writes: own };
}
