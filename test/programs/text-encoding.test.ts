import { expect, test } from '@jest/globals';
import { decodedLeniently } from '../../programs/os/base/text-encoding.ts';

test.each([
  ['a stray zero byte', Buffer.from('KEY=secret\n\0'), 'KEY=secret\n\0'],
  ['an invalid byte', Buffer.from('KEY=é', 'latin1'), 'KEY=\ufffd'],
  ['both, as binary data has', Buffer.from([0x4b, 0x3d, 0xff, 0]), undefined],
  ['UTF-16 and no byte order mark', Buffer.from('KEY=secret', 'utf16le'), undefined],
])('decodes or rejects a file with %s', (_, bytes, text) => {
  expect(decodedLeniently(bytes)).toBe(text);
});
