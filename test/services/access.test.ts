import { expect, test } from '@jest/globals';
import { httpDecoder } from '../../programs/os/protocols/http.ts';
import { awsAccess } from '../../services/aws/steps.ts';
import { kafkaDecoder } from '../../services/kafka/steps.ts';
import { RedisDecoder } from '../../services/redis/steps.ts';
import { smtpDecoder } from '../../services/smtp/steps.ts';
import { about, send, write } from './kafka/scenarios.ts';

/** Returns `reads/writes` for each call in the client's bytes, which alternate with the server's. */
function declared(create, ...writes) {
  const calls = [];
  const decoder = create({ request: (_name, _detail, content) => (calls.push(content), {}), response() {} });
  writes.forEach((bytes, i) => decoder[i % 2 === 0 ? 'fromClient' : 'fromServer'](bytes));
  return calls.map(({ access }) => `${access?.().reads ?? ''}/${access?.().writes ?? ''}`);
}

const http = (line, header = 'a: b', body = '') =>
  `${line} HTTP/1.1\r\nhost: cloud\r\n${header}\r\ncontent-length: ${body.length}\r\n\r\n${body}`;

test('HTTP requests read or write their route', () => {
  const requests = ['GET /a/1?x', 'OPTIONS /a', 'DELETE /a/2'].map((line) => http(line)).join('');
  expect(declared(httpDecoderOf(), requests)).toEqual(['/a/:id/', '/a/', '//a/:id']);
});

function httpDecoderOf(accessOf) {
  return (messages) => httpDecoder(messages, () => '', accessOf);
}

test('S3 and SQS declare buckets and queues', () => {
  const action = (name) => http('POST /', `x-amz-target: AmazonSQS.${name}`, '{"QueueUrl":"http://cloud/0/jobs"}');
  const requests = [
    http('GET /files/a'),
    http('PUT /files/a'),
    http('PUT /files/a', 'if-none-match: *'),
    http('PUT /files/a', 'x-amz-copy-source: /old/a'),
    ...['ReceiveMessage', 'SendMessage', 'DeleteMessage'].map(action),
  ];
  const create = httpDecoderOf((request) => awsAccess(request, 'aws', 'cloud'));
  expect(declared(create, requests.join('')).join(' ')).toBe('files/ /files files/files old/files jobs/ /jobs /jobs');
});

test('Kafka declares topics', () => {
  const frames = [
    write(0, '', 'a'),
    ...['Fetch', 'OffsetCommit', 'Heartbeat'].map((name) => send(0, '', name, about({}))),
  ];
  expect(declared(kafkaDecoder, frames.map((one) => atob(one[2])).join(''))).toEqual(['/t', 't/', '/t', '/']);
});

test('only an executed Redis transaction and a whole mail write', () => {
  const commands = 'MULTI\r\nINCR a\r\nDISCARD\r\nMULTI\r\nGET a\r\nSET b 1\r\nEXEC\r\n';
  expect(declared((messages) => new RedisDecoder(messages), commands)).toEqual(['/', 'a/b']);
  expect(declared(smtpDecoder, 'DATA\r\n', '354 Go\r\n', 'text\r\n.\r\n')).toEqual(['/', '/mail']);
});
