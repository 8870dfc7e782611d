// Prints whether each rare behaviour has occurred, and whether a careful client still gets all its data.
import { setTimeout as sleep } from 'node:timers/promises';
import { call, entries, queue, show, upload } from '../../real/probes/aws-client.mjs';

const take = async (from, WaitTimeSeconds = 1) =>
  (await from('ReceiveMessage', { MaxNumberOfMessages: 10, WaitTimeSeconds })).Messages.length;

const batches = await queue('batches');
await batches('SendMessageBatch', entries(10));
let total = await take(batches);
show('short batch', total < 10);
for (let count; (count = await take(batches));) total += count;
show('messages', total);
await batches('SendMessageBatch', entries(1));
show('empty poll', (await take(batches, 0)) === 0);

const polled = await queue('polled', { VisibilityTimeout: '5' });
await polled('ReceiveMessage', { WaitTimeSeconds: 20 }, AbortSignal.timeout(200)).catch(() => sleep(200));
await polled('SendMessageBatch', entries(1));
show('aborted poll', (await take(polled)) === 0);
show('redelivered', await take(polled, 10));

const purged = await queue('purged');
await purged('SendMessageBatch', entries(1));
await purged('PurgeQueue');
await purged('SendMessageBatch', entries(1));
await sleep(60_000);
show('slow purge', (await take(purged)) === 0);
await purged('SendMessageBatch', entries(1));
show('after the purge', await take(purged));

for (const key of 'abcd') await call('PUT', `/files/${key}`);
let page = await call('GET', '/files');
const keys = page.all('Key');
show('short page', keys.length < 4);
while (page.all('IsTruncated')[0] === 'true')
  keys.push(...(page = await call('GET', `/files?marker=${keys.at(-1)}`)).all('Key'));
show('keys', keys);

// Overwrites with the same content keep the ETag, so only a conflict can fail the completion.
const { etag } = (await call('PUT', '/files/raced')).headers;
const { complete } = await upload('/files/raced', ['part']);
const rivals = [1, 2, 3, 4].map((delay) => sleep(delay).then(() => call('PUT', '/files/raced')));
show('conflict', await complete({ 'if-match': etag }));
await Promise.all(rivals);
show('same upload again', await complete({ 'if-match': etag }));
