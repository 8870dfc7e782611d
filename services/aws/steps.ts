/** Names the requests of S3 and SQS by operation, with the bucket or the queue. */
import { s3OperationOf } from './s3/api.ts';
import { sqsActionOf } from './sqs/api.ts';
import type { HttpRequest } from '../../programs/os/protocols/http.ts';
import { maskedKey } from '../../programs/os/protocols/masks.ts';

/** `product` is `s3`, `sqs` or `aws`, and `machine` is the name of the service's machine. */
export function awsCallName({ method, target, headers, body }: HttpRequest, product: string, machine: string): string {
  const [path = ''] = target.split('?', 1);
  const query = new Map(new URLSearchParams(target.slice(path.length)));
  const hostname = (headers['host'] ?? '').replace(/\.?(:\d*)?$/, '').toLowerCase();
  const head = { method, path, query, headers, hostname };
  const sqs = product === 's3' ? undefined : sqsActionOf({ ...head, body: Buffer.from(body, 'latin1') });
  const isSqs = sqs !== undefined && (sqs[0] !== '' || product === 'sqs');
  const [operation, subject] = isSqs ? sqs : s3OperationOf(head, [machine.toLowerCase()]);
  return `${operation || method} ${maskedKey(subject)}`.trimEnd();
}
