import { Cascade } from '../../programs/maelstrom/cascade.ts';

const error = { src: 'lin-kv', dest: 'n0', body: { type: 'error', code: 20, in_reply_to: 1 } };

function isLoop(requestOf) {
  const cascade = new Cascade();
  for (let i = 0; i < 2000; i++) {
    cascade.add({ src: 'n0', dest: 'lin-kv', body: { ...requestOf(i), msg_id: i } }, true);
    cascade.add(error, false);
  }
  return cascade.isLoop;
}

test('a scan of many missing keys is no loop', () => {
  expect(isLoop((i) => ({ type: 'read', key: i }))).toBe(false);
});

test.each([
  ['polling a few missing keys', (i) => ({ type: 'read', key: i % 5 })],
  ['answering errors with errors', (i) => ({ type: 'error', code: 10, text: `no handler for ${i}`, in_reply_to: i })],
])('%s is a loop', (_, requestOf) => {
  expect(isLoop(requestOf)).toBe(true);
});
