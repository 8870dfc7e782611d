/** Event notifications from S3 to SQS. They cross the simulated network, and are delivered at least once. */
import type * as Http from 'node:http';
import { ACCOUNT, DEFAULT_REGION, SECOND, Unsupported, type ApiResponse } from '../http/api.ts';
import { elementsAt, textAt, type XmlElement } from '../http/xml.ts';
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { unquoted } from './conditions.ts';
import { s3Error } from './errors.ts';
import { percentEncoded, xmlResponse, type S3Request } from './operation.ts';
import { contentOf, documentOf } from './payload.ts';
import { serialOf, type Bucket, type NotificationRule, type Store, type Version } from './store.ts';

const SQS_HOST = `sqs.${DEFAULT_REGION}.amazonaws.com`;
const TIMEOUT = 5 * SECOND;
const RETRY_DELAY = SECOND / 2;

export const EVENTS: readonly string[] = Object.entries({
  ObjectCreated: ['Put', 'Post', 'Copy', 'CompleteMultipartUpload'],
  ObjectRemoved: ['Delete', 'DeleteMarkerCreated'],
  ObjectTagging: ['Put', 'Delete'],
}).flatMap(([group, names]) => ['*', ...names].map((name) => `s3:${group}:${name}`));

/** Queues the notifications of an event, such as `ObjectCreated:Put`. */
export function notify(request: S3Request, bucket: Bucket, eventName: string, { key, id, data }: Version): void {
  const names = [`s3:${eventName}`, `s3:${eventName.replace(/:.*/, ':*')}`];
  const content = eventName.startsWith('ObjectRemoved') ? undefined : data;
  for (const { id: configurationId, queue, events, prefix, suffix } of bucket.rules) {
    if (!events.some((name) => names.includes(name)) || !key.startsWith(prefix) || !key.endsWith(suffix)) continue;
    const object = {
      key: percentEncoded(key).replaceAll('%20', '+'),
      ...(content && { size: content.body.length, eTag: unquoted(content.etag) }),
      ...(bucket.versioning && { versionId: id }),
      sequencer: serialOf(bucket.nextId()).toString(16).toUpperCase().padStart(18, '0'),
    };
    const identity = { principalId: ACCOUNT };
    const { name } = bucket;
    const record = {
      eventVersion: '2.1',
      eventSource: 'aws:s3',
      awsRegion: request.region,
      eventTime: new Date(request.env.now() / 1_000).toISOString(),
      eventName,
      userIdentity: identity,
      requestParameters: { sourceIPAddress: '127.0.0.1' },
      responseElements: { 'x-amz-request-id': request.id, 'x-amz-id-2': request.id },
      s3: {
        s3SchemaVersion: '1.0',
        configurationId,
        bucket: { name, ownerIdentity: identity, arn: `arn:aws:s3:::${name}` },
        object,
      },
    };
    request.store.outbox.add({ queue, body: JSON.stringify({ Records: [record] }) });
  }
}

function ruleOf(element: XmlElement, index: number): NotificationRule {
  if (element.name !== 'QueueConfiguration') throw new Unsupported(`the ${element.name} of S3`, 'notify an SQS queue');
  const queue = /^arn:aws:sqs:[\w-]*:\d*:([\w-]+)$/.exec(textAt(element, 'Queue') ?? '')?.[1];
  if (queue === undefined) throw s3Error('InvalidArgument', 'The ARN is not that of a standard SQS queue');
  const events = elementsAt(element, 'Event').map(({ text }) => text);
  const unknown = events.find((event) => !EVENTS.includes(event));
  if (unknown !== undefined) throw new Unsupported(`the S3 event ${unknown}`);
  const filters = elementsAt(element, 'Filter', 'S3Key', 'FilterRule');
  const [prefix = '', suffix = ''] = ['prefix', 'suffix'].map((name) => {
    const filter = filters.find((one) => textAt(one, 'Name')?.toLowerCase() === name);
    return filter && textAt(filter, 'Value');
  });
  return { id: textAt(element, 'Id') ?? `rule-${index + 1}`, queue, events, prefix, suffix };
}

/** As in AWS, each queue gets a test event, which has no `Records`. */
export function putNotifications(request: S3Request, bucket: Bucket): ApiResponse {
  bucket.rules = documentOf(contentOf(request).body).children.map(ruleOf);
  const Time = new Date(request.env.now() / 1_000).toISOString();
  const event = { Service: 'Amazon S3', Event: 's3:TestEvent', Time, Bucket: bucket.name, RequestId: request.id };
  if (request.headers['x-amz-skip-destination-validation'] !== 'true')
    for (const { queue } of bucket.rules) request.store.outbox.add({ queue, body: JSON.stringify(event) });
  return { status: 200 };
}

export const getNotifications = ({ region }: S3Request, { rules }: Bucket): ApiResponse =>
  xmlResponse('NotificationConfiguration', {
    QueueConfiguration: rules.map(({ id, queue, events, prefix, suffix }) => {
      const filters = Object.entries({ Prefix: prefix, Suffix: suffix }).filter(([, value]) => value !== '');
      const S3Key = { FilterRule: filters.map(([Name, Value]) => ({ Name, Value })) };
      const Queue = `arn:aws:sqs:${region}:${ACCOUNT}:${queue}`;
      return { Id: id, Queue, Event: events, Filter: filters.length > 0 ? { S3Key } : undefined };
    }),
  });

/** Returns a function that starts to send the outbox, unless that is already under way. */
export function notificationSender(host: ServerHost, { outbox }: Store): () => void {
  let agent: Http.Agent | undefined;
  let isSending = false;
  const send = (queue: string, body: string): Promise<number | string | undefined> =>
    new Promise((resolve) => {
      const http = host.require<typeof Http>('http');
      agent ??= new http.Agent({ keepAlive: true });
      const headers = { 'x-amz-target': 'AmazonSQS.SendMessage', 'content-type': 'application/x-amz-json-1.0' };
      const request = http.request({ agent, host: SQS_HOST, method: 'POST', headers }, (response) =>
        resolve(response.resume().statusCode),
      );
      request.on(
        'close',
        host.after(TIMEOUT, () => request.destroy()),
      );
      request.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code));
      request.end(JSON.stringify({ QueueUrl: queue, MessageBody: body }));
    });
  const drain = async (): Promise<void> => {
    for (const event of outbox) {
      for (let result; (result = await send(event.queue, event.body)) !== 200;) {
        if (result === 400 || result === 'ENOTFOUND') {
          host.gap(`S3 cannot notify the queue ${event.queue}: create it with sqs({ queues: ['${event.queue}'] })`);
          break;
        }
        await new Promise<void>((resolve) => host.after(RETRY_DELAY, resolve));
      }
      outbox.delete(event);
    }
    isSending = false;
  };
  return () => {
    if (isSending || outbox.size === 0) return;
    isSending = true;
    void drain();
  };
}
