/** Decodes the requests of SQS in the JSON protocol and the Query protocol, and encodes the responses. */
import { isRecord } from '../../../sim/base/objects.ts';
import {
  Unsupported,
  type Api,
  type ApiRequest,
  type ApiResponse,
  type AwsError,
  type Environment,
  type RequestHead,
} from '../http/api.ts';
import { formatXml } from '../http/xml.ts';
import { nameIn, type Broker } from './broker.ts';
import { internalError, queryCodeOf, sqsError } from './errors.ts';
import type { Input } from './input.ts';
import { MESSAGE_ACTIONS, shortBody } from './message-actions.ts';
import { formatQueryResult, NAMESPACE, parseQuery } from './query-protocol.ts';
import { QUEUE_ACTIONS } from './queue-actions.ts';

/** The limit for a request. A message of 1 MiB can be six times as long when it is escaped. */
const MAX_REQUEST_BYTES = 8 << 20;

type SentRequest = RequestHead & Pick<ApiRequest, 'body'>;

const isJson = ({ headers }: RequestHead): boolean => headers['x-amz-target'] !== undefined;

/** The input is undefined if the body is malformed or too long. */
function parse(request: SentRequest): readonly [action: string, input: Input | undefined] {
  const { headers, body, query, path } = request;
  const action = headers['x-amz-target']?.replace(/^AmazonSQS\./, '') ?? '';
  if (body.length > MAX_REQUEST_BYTES) return [action, undefined];
  const addressed = path === '/' ? {} : { QueueUrl: path };
  if (!isJson(request)) {
    const input = parseQuery([...query, ...new URLSearchParams(body.toString())]);
    return [typeof input['Action'] === 'string' ? input['Action'] : '', { ...addressed, ...input }];
  }
  try {
    const input: unknown = JSON.parse(body.toString() || '{}');
    return [action, isRecord(input) ? { ...addressed, ...input } : undefined];
  } catch {
    return [action, undefined];
  }
}

function queueIn({ QueueName, QueueUrl, SourceArn }: Input): string {
  const queue = QueueName ?? QueueUrl ?? SourceArn;
  return typeof queue === 'string' ? nameIn(queue) : '';
}

/** Returns the action and the queue of a request. Either is empty if the request has none. */
export function sqsActionOf(request: SentRequest): readonly [string, string] {
  const [action, input = {}] = parse(request);
  return [action, queueIn(input)];
}

function describe(action: string, input: Input = {}): string {
  const { Entries } = input;
  const bodies = (Array.isArray(Entries) ? (Entries as unknown[]) : [input]).flatMap((entry) =>
    isRecord(entry) && typeof entry['MessageBody'] === 'string' ? shortBody(entry['MessageBody']) : [],
  );
  return [action, queueIn(input), bodies.join(', ')].filter(Boolean).join(' ');
}

const headersOf = (request: ApiRequest): Record<string, string> => ({
  'content-type': isJson(request) ? 'application/x-amz-json-1.0' : 'text/xml',
  'x-amzn-requestid': request.id,
});

function encodeError({ status, code, message }: AwsError, request: ApiRequest): ApiResponse {
  const Type = status < 500 ? 'Sender' : 'Receiver';
  const Code = queryCodeOf(code);
  const body = isJson(request)
    ? JSON.stringify({ __type: `com.amazonaws.sqs#${code}`, message })
    : formatXml('ErrorResponse', { Error: { Type, Code, Message: message }, RequestId: request.id }, NAMESPACE);
  return { status, headers: { ...headersOf(request), 'x-amzn-query-error': `${Code};${Type}` }, body };
}

export function sqsApi(env: Environment, broker: Broker): Api {
  const actions = new Map(Object.entries({ ...QUEUE_ACTIONS, ...MESSAGE_ACTIONS }));
  for (const queue of broker.queues.values()) queue.waiters.clear();
  return {
    decode(http) {
      const [name, input] = parse(http);
      return {
        text: () => describe(name, input),
        isBatch: name.endsWith('Batch'),
        async run(failsEntry, waits) {
          const action = actions.get(name);
          if (input === undefined)
            throw sqsError('SerializationException', 'The request body is malformed or too long.');
          if (action === undefined && name.includes('.')) throw new Unsupported(`the AWS operation ${name}`);
          if (action === undefined)
            throw sqsError('InvalidAction', `The action ${name} is not valid for this endpoint.`);
          const notes: (() => string)[] = [];
          let rare: string | undefined;
          const result = await action(input, {
            http,
            env,
            broker,
            failsEntry,
            waits,
            note: (text) => notes.push(text),
            noteRare: (text) => (rare = text),
          });
          const body = isJson(http) ? JSON.stringify(result) : formatQueryResult(name, result, http.id);
          return {
            status: 200,
            headers: headersOf(http),
            body,
            rare,
            summary: () => notes.map((text) => text()).join(', ') || 'OK',
          };
        },
      };
    },
    encodeError,
    faults: {
      throttled: () => sqsError('RequestThrottled', 'Request is throttled.', 403),
      unavailable: () =>
        sqsError('ServiceUnavailable', 'The request has failed due to a temporary failure of the server.', 503),
      internal: internalError,
    },
  };
}
