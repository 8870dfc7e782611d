import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { formatXml, parseXml } from '../../services/aws/http/xml.ts';
import { checksumOf } from '../../services/aws/s3/checksums.ts';
import { parseForm } from '../../services/aws/s3/form-upload.ts';
import { pageOf } from '../../services/aws/s3/listing.ts';
import { decodeChunks } from '../../services/aws/s3/payload.ts';
import { compareKeys } from '../../services/aws/s3/store.ts';
import { sqsHandle } from '../../services/aws/sqs/handle.ts';
import { digestOf } from '../../services/aws/sqs/message.ts';
import { MESSAGE_ACTIONS } from '../../services/aws/sqs/message-actions.ts';
import { brokerFactory } from '../../services/aws/sqs/options.ts';
import { parseQuery } from '../../services/aws/sqs/query-protocol.ts';
import { RandomStream } from '../../sim/random/stream.ts';

const check = (...parts) => fc.assert(fc.property(...parts), { seed: 38, numRuns: 200 });
const madeOf = (pieces, limits) => fc.array(fc.constantFrom(...pieces), limits).map((all) => all.join(''));
const bytes = fc.uint8Array({ minLength: 1 }).map((array) => Buffer.from(array));
const SECOND = 1e6;

test('XML keeps any text that it can contain, and a truncated or too deep document is rejected @slow', async () => {
  const allowed = fc.string({ unit: 'binary' }).map((text) => text.replaceAll(/[^\t\n\r -\ufffd]/g, ''));
  await check(allowed, fc.nat(), (text, cut) => {
    const xml = formatXml('A', { B: [text, { C: text }] }, 'urn:a');
    expect(parseXml(xml).children).toMatchObject([{ text }, { children: [{ name: 'C', text }] }]);
    expect(parseXml(xml.slice(0, cut % xml.length))).toBeUndefined();
  });
  expect(parseXml('<a><!-- x --><![CDATA[<&]]>&#65;</a>').text).toBe('<&A');
  for (const text of ['<a>&b;</a>', '<a>&#x1;</a>', '<a></b>', '<a/><a/>', '<a>'.repeat(40) + '</a>'.repeat(40)])
    expect(parseXml(text)).toBeUndefined();
});

test('no parser throws on malformed input', async () => {
  const pieces = [
    '<a>',
    '</a>',
    '<',
    '&#x110000;',
    '\r\n',
    '0',
    'f',
    ';',
    '--b',
    'name="file"',
    '.',
    '1',
    'Value',
    'Tag',
    '=',
    '&',
  ];
  await check(madeOf(pieces, { maxLength: 30 }), (text) => {
    parseXml(text);
    decodeChunks(Buffer.from(text));
    parseForm(Buffer.from(text), 'boundary=b');
    parseQuery(new URLSearchParams(text));
  });
});

test('aws-chunked bodies decode for any chunks, with or without signatures', async () => {
  await check(fc.array(bytes), fc.constantFrom('', ';chunk-signature=00'), (chunks, extension) => {
    const framed = chunks.flatMap((chunk) => [`${chunk.length.toString(16)}${extension}\r\n`, chunk, '\r\n']);
    const join = (parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));
    expect(decodeChunks(join([...framed, `0${extension}\r\nX-Sum: a=\r\n\r\n`]))).toEqual({
      body: join(chunks),
      trailers: { 'x-sum': 'a=' },
    });
    expect(decodeChunks(join(framed))).toBeUndefined();
  });
});

test('a form yields its fields and any file', async () => {
  const head = (name) => `--edge\r\nContent-Disposition: form-data; name="${name}"; filename="a"\r\n\r\n`;
  await check(bytes, (file) => {
    const body = Buffer.concat([Buffer.from(`${head('Key')}k\r\n${head('file')}`), file, Buffer.from('\r\n--edge--')]);
    expect(parseForm(body, 'multipart/form-data; boundary=edge')).toEqual({
      fields: { key: 'k' },
      file,
      filename: 'a',
    });
  });
});

test('the Query protocol yields the shapes of the JSON protocol', () => {
  const entry = 'SendMessageBatchRequestEntry';
  const attribute = `${entry}.2.MessageAttribute.1`;
  const text = `${entry}.10.Id=b&${entry}.2.Id=a&${attribute}.Name=n&${attribute}.Value.DataType=String&AttributeName.1=All`;
  expect(parseQuery(new URLSearchParams(text))).toEqual({
    Entries: [{ Id: 'a', MessageAttributes: { n: { DataType: 'String' } } }, { Id: 'b' }],
    AttributeNames: ['All'],
  });
});

test.each([
  ['crc32', 'cbf43926'],
  ['crc32c', 'e3069283'],
  ['crc64nvme', 'ae8b14860a799888'],
])('%s has its standard check value', (algorithm, hex) => {
  expect(checksumOf(algorithm, Buffer.from('123456789'))).toBe(Buffer.from(hex, 'hex').toString('base64'));
});

test('the digest of message attributes is the one that SQS returns', () => {
  expect(digestOf([['timestamp', { DataType: 'Number', StringValue: '1493147359900' }]])).toBe(
    '235c5c510d26fb653d073faed50ae77c',
  );
});

test('the pages of a listing contain each key or common prefix once, in the order of UTF-8', async () => {
  const text = (limits) => madeOf(['a', 'b', '/', '\uffee', '😀', '😁'], limits);
  const keys = fc.uniqueArray(text({ minLength: 1, maxLength: 4 }), { maxLength: 30, size: 'max' });
  await check(
    keys,
    text({ maxLength: 1 }),
    fc.constantFrom('', '/', 'ab'),
    fc.integer({ min: 1, max: 4 }),
    (all, prefix, delimiter, most) => {
      const sorted = all.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
      const rolledUp = (key, cut = delimiter ? key.indexOf(delimiter, prefix.length) : -1) =>
        cut < 0 ? key : key.slice(0, cut + delimiter.length);
      const found = [];
      for (let after = ''; after !== undefined;) {
        const last = after;
        const page = pageOf(sorted, { prefix, delimiter, after, most }, (key) => (key === last ? [] : [{ key }]));
        found.push(...[...page.items.map(({ key }) => key), ...page.prefixes].sort(compareKeys));
        after = page.next?.key;
      }
      expect(found).toEqual([...new Set(sorted.filter((key) => key.startsWith(prefix)).map((key) => rolledUp(key)))]);
    },
  );
});

function open(name, options, settings) {
  const broker = brokerFactory({ queues: { [name]: options }, ...settings }, 'sqs')(0);
  const queue = broker.queue(name);
  const stream = new RandomStream('1', 'sqs');
  const request = {
    ...broker.disorder,
    visibility: 2,
    deadLetters: broker.deadLettersOf(queue),
    random: () => stream.next(),
  };
  return {
    broker,
    queue,
    receive: (now, most = 1) => queue.receive({ ...request, most }, now).map(({ message }) => message),
  };
}

test('a FIFO queue delivers the start of every group that has no message in flight', async () => {
  await check(
    fc.array(fc.tuple(fc.constantFrom('send', 'receive', 'delete', 'wait'), fc.nat(2)), { maxLength: 60, size: 'max' }),
    (steps) => {
      const { queue, receive } = open('q.fifo', {});
      const groups = [[], [], []];
      let now = 0;
      for (const [i, [step, n]] of steps.entries()) {
        if (step === 'wait') now += SECOND;
        if (step === 'send')
          groups[n].push(queue.send({ body: 'x', groupId: `${n}`, deduplicationId: `${i}` }, now).message);
        if (step === 'delete' && groups[n][0]?.receiveCount > 0) queue.delete(groups[n].shift());
        if (step !== 'receive') continue;
        const free = groups.map((group) => (group.every(({ visibleAt }) => visibleAt <= now) ? group : []));
        const received = receive(now, n + 1);
        expect(received).toHaveLength(Math.min(n + 1, free.flat().length));
        for (const [id, group] of free.entries()) {
          const own = received.filter(({ groupId }) => groupId === `${id}`);
          expect(own).toEqual(group.slice(0, own.length));
        }
      }
    },
  );
});

test('a standard queue duplicates and reorders only as its options allow, and loses nothing', () => {
  const messages = Array.from({ length: 100 }, (_, i) => `${i}`);
  const drain = (settings) => {
    const { queue, receive } = open('q', { messages }, settings);
    return Array.from({ length: 300 }, (_, i) => i * SECOND).flatMap((now) =>
      receive(now).map((message) => {
        if (queue.find(message.id, now)) queue.delete(message);
        return message.body;
      }),
    );
  };
  expect(drain({ duplicates: 0, reorder: 0 })).toEqual(messages);
  const reordered = drain({ duplicates: 0, reorder: 0.3 });
  expect(reordered).not.toEqual(messages);
  expect(reordered.toSorted()).toEqual(messages.toSorted());
  expect(drain({ duplicates: 1, reorder: 0.3 }).toSorted()).toEqual([...messages, ...messages].toSorted());
});

test('the handle shows a message in flight, and then as a dead letter until its retention ends', () => {
  const { broker, receive } = open(
    'q',
    { messages: ['a'], deadLetterQueue: 'dead', maxReceiveCount: 1 },
    { duplicates: 0 },
  );
  const states = (queue, now) =>
    sqsHandle(broker, 'sqs', () => now)
      .messages(queue)
      .map(({ state }) => state);
  receive(0);
  expect(states('q', SECOND)).toEqual(['in-flight']);
  expect(receive(2 * SECOND)).toEqual([]);
  expect([states('q', 2 * SECOND), states('dead', 2 * SECOND), states('q', 345_600 * SECOND)]).toEqual([
    ['dead-letter'],
    ['visible'],
    [],
  ]);
});

/** Sends a batch of three messages of one group, of which a fault fails the entry `failing`. */
function sendBatch(failing) {
  const { broker } = open('q.fifo', { contentBasedDeduplication: true });
  const Entries = ['a', 'b', 'c'].map((Id) => ({ Id, MessageBody: Id, MessageGroupId: 'g' }));
  const env = { now: () => 0 };
  let count = 0;
  const request = { broker, env, http: {}, note() {}, failsEntry: () => count++ === failing };
  return MESSAGE_ACTIONS.SendMessageBatch({ QueueUrl: 'http://sqs/1/q.fifo', Entries }, request).Successful;
}

test('the entries of a FIFO batch fail one by one', () => {
  expect(sendBatch(1).map(({ Id }) => Id)).toEqual(['a', 'c']);
});

test('sequence numbers increase with gaps', () => {
  const numbers = (sent) => sent.map(({ SequenceNumber }) => BigInt(SequenceNumber));
  const gaps = (all) => all.slice(1).map((one, i) => one - all[i]);
  const [first, second] = gaps(numbers(sendBatch(-1)));
  expect([first > 1n, second > 1n, first === second]).toEqual([true, true, false]);
});

test('a FIFO dead letter has its message id as its deduplication id', () => {
  const { broker, receive } = open('q.fifo', { messages: ['a'], deadLetterQueue: 'dead.fifo', maxReceiveCount: 1 });
  const [{ id }] = receive(0);
  receive(2 * SECOND);
  expect(broker.queue('dead.fifo').all(2 * SECOND)).toMatchObject([{ id, deduplicationId: id }]);
});
