/** The data of SQS. It models the replicated storage of a managed service, so it outlives every fault of the machine. */
import { ACCOUNT, type ApiRequest, type Environment } from '../http/api.ts';
import type { XmlFields } from '../http/xml.ts';
import { attributeValue, isFifo, MAX_RECEIVE_COUNT, type Attributes } from './attributes.ts';
import { invalid, sqsError } from './errors.ts';
import { optionalInteger, requiredText, type Input } from './input.ts';
import type { Disorder, Queue } from './queue.ts';

export const arnOf = (queue: string, region: string): string => `arn:aws:sqs:${region}:${ACCOUNT}:${queue}`;

/** Returns the name in a queue's URL or ARN. All accounts and regions share one set of queues. */
export const nameIn = (address: string): string => address.replace(/\/$/, '').split(/[/:]/).at(-1) as string;

export class Broker {
  readonly queues = new Map<string, Queue>();
  deletedAt = new Map<string, number>();
  /** The message move tasks, oldest first. */
  readonly moves: XmlFields[] = [];
  readonly disorder: Disorder;
  /** Whether a client has sent or received a message. */
  isUsed = false;
  /** New queues inherit it. */
  beforeChange: Queue['beforeChange'] = undefined;

  constructor(disorder: Disorder) {
    this.disorder = disorder;
  }

  queue(name: string): Queue {
    const queue = this.queues.get(name);
    if (queue === undefined) throw sqsError('QueueDoesNotExist', 'The specified queue does not exist.');
    return queue;
  }

  deadLettersOf({ redrive }: Queue): Queue | undefined {
    return redrive && this.queues.get(redrive.queue);
  }

  /** Sets all the attributes or, if one is invalid, none. */
  configure(queue: Queue, given: Attributes): void {
    const values = [...given].map(([name, value]) => [name, attributeValue(queue.name, name, value)] as const);
    const policy = given.get('RedrivePolicy');
    if (policy !== undefined) queue.redrive = policy === '' ? undefined : this.redriveOf(queue, policy);
    for (const [name, value] of values) {
      if (value === '') queue.attributes.delete(name);
      else queue.attributes.set(name, value);
    }
    // The text of the policy is derived from `redrive`.
    queue.attributes.delete('RedrivePolicy');
  }

  private redriveOf(source: Queue, policy: string): Queue['redrive'] {
    const reject = (reason: string): Error => invalid('RedrivePolicy', policy, reason);
    let queue: string;
    let maxReceiveCount: number;
    try {
      const fields = JSON.parse(policy) as Input;
      queue = nameIn(requiredText(fields, 'deadLetterTargetArn'));
      maxReceiveCount = optionalInteger(fields, 'maxReceiveCount', 1, MAX_RECEIVE_COUNT) ?? 10;
    } catch {
      throw reject('Redrive policy must have a deadLetterTargetArn and a maxReceiveCount from 1 to 1000');
    }
    if (!this.queues.has(queue) || queue === source.name) throw reject('Dead letter target does not exist');
    if (isFifo(queue) !== source.isFifo) throw reject('Dead-letter queue must be same type of queue as the source');
    return { queue, maxReceiveCount };
  }
}

export interface SqsRequest {
  readonly http: ApiRequest;
  readonly env: Environment;
  readonly broker: Broker;
  /** Samples whether a fault fails the next entry of a batch. */
  failsEntry(): boolean;
  waits(reason: string): void;
  /** Adds a phrase to the result that reports show. */
  note(text: () => string): void;
  /** Reports that the request shows a rare behaviour. */
  noteRare(text: string): void;
}

export type Action = (input: Input, request: SqsRequest) => XmlFields | Promise<XmlFields>;

export const queueOf = (input: Input, { broker }: SqsRequest): Queue =>
  broker.queue(nameIn(requiredText(input, 'QueueUrl')));
