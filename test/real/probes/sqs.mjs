// Prints how an SQS server handles limits, redeliveries, FIFO groups and dead letters.
import { entries, queue, show, sqs } from './aws-client.mjs';

const take = async (from, more) => (await from('ReceiveMessage', more)).Messages[0];
const jobs = await queue('jobs', { VisibilityTimeout: '600' });
const large = 'x'.repeat(220_000);
show('missing queue', await sqs('GetQueueUrl', { QueueName: 'absent' }));
show('batch of 11', await jobs('SendMessageBatch', entries(11)));
show('equal entry ids', await jobs('SendMessageBatch', entries(2, { Id: 'same' })));
show('large bodies', await jobs('SendMessageBatch', entries(5, { MessageBody: large })));
const MessageAttributes = { a: { DataType: 'String', StringValue: large } };
show('large attributes', await (await queue('large'))('SendMessageBatch', entries(5, { MessageAttributes })));
show('receive 11', await jobs('ReceiveMessage', { MaxNumberOfMessages: 11 }));
show('invalid receipt', await jobs('DeleteMessage', { ReceiptHandle: 'none' }));

await jobs('SendMessage', { MessageBody: 'job' });
const first = await take(jobs, { VisibilityTimeout: 1 });
const { ReceiptHandle, Attributes } = await take(jobs, { WaitTimeSeconds: 20, AttributeNames: ['All'] });
show('receive count after a timeout', Attributes.ApproximateReceiveCount);
show('new receipt', ReceiptHandle !== first.ReceiptHandle);
show('receive while in flight', (await take(jobs))?.Body);
show('visibility above 12 hours', await jobs('ChangeMessageVisibility', { ReceiptHandle, VisibilityTimeout: 43_201 }));
show('delete', await jobs('DeleteMessage', { ReceiptHandle }));
show('delete again', await jobs('DeleteMessage', { ReceiptHandle }));
show('purge', await jobs('PurgeQueue'));
show('purge again', await jobs('PurgeQueue'));

const fifo = await queue('jobs.fifo', { FifoQueue: 'true', VisibilityTimeout: '600' });
show('FIFO without a group', await fifo('SendMessage', { MessageBody: 'a', MessageDeduplicationId: 'a' }));
show('FIFO without a deduplication id', await fifo('SendMessage', { MessageBody: 'a', MessageGroupId: 'a' }));
for (const id of ['a1', 'a1', 'a2', 'b1'])
  await fifo('SendMessage', { MessageBody: id, MessageGroupId: id[0], MessageDeduplicationId: id });
const heads = [await take(fifo), await take(fifo), await take(fifo)];
show(
  'FIFO with blocked groups',
  heads.map((one) => one?.Body ?? 'none'),
);
await fifo('DeleteMessage', { ReceiptHandle: heads[0].ReceiptHandle });
show('FIFO after a delete', (await take(fifo))?.Body);

const dead = await queue('dead');
const deadLetterTargetArn = (await dead('GetQueueAttributes', { AttributeNames: ['QueueArn'] })).Attributes.QueueArn;
const source = await queue('source', { RedrivePolicy: JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 2 }) });
await source('SendMessage', { MessageBody: 'bad' });
let deliveries = 0;
while (deliveries < 5 && (await take(source, { VisibilityTimeout: 0, WaitTimeSeconds: 2 }))) deliveries++;
show('deliveries before dead-lettering', deliveries);
show('dead letter', (await take(dead))?.Body);
