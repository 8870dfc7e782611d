// Leaves two messages and a delayed one. Each second, it consumes the first and sends more, while a long poll continues.
async function call(action, QueueUrl, input) {
  const headers = { 'x-amz-target': `AmazonSQS.${action}` };
  const body = JSON.stringify({ QueueUrl, ...input });
  return (await fetch('http://service/', { method: 'POST', headers, body })).json();
}
const send = (MessageBody) => call('SendMessage', 'jobs.fifo', { MessageBody, MessageGroupId: 'g' });
const receive = async (queue, input) => (await call('ReceiveMessage', queue, input)).Messages ?? [];

await send('1');
await send('2');
await call('SendMessage', 'later', { MessageBody: 'x', DelaySeconds: 2 });
let round = 0;
setInterval(async () => {
  const [first] = await receive('jobs.fifo');
  await call('DeleteMessage', 'jobs.fifo', { ReceiptHandle: first.ReceiptHandle });
  await send('3');
  const rest = await receive('jobs.fifo', { MaxNumberOfMessages: 10 });
  const { Attributes } = await call('GetQueueAttributes', 'later', { AttributeNames: ['All'] });
  console.log(
    `fifo ${first.Body} | ${rest.map(({ Body }) => Body)}, delayed ${Attributes.ApproximateNumberOfMessagesDelayed}`,
  );
  await call('SendMessage', 'work', { MessageBody: `${++round}` });
}, 1000);
for (;;)
  for (const { Body } of await receive('work', { WaitTimeSeconds: 20 }))
    console.log(`work ${Body} in ${Math.round(process.uptime())}`);
