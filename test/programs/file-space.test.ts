import { expect, test } from '@jest/globals';
import { Content, PAGE } from '../../programs/os/files/content.ts';

test('a file has space in its image, written and reserved pages, until it is truncated', () => {
  const content = new Content(10, () => new Uint8Array(10));
  content.truncate(6 * PAGE);
  content.write(new Uint8Array(1), PAGE);
  content.reserve(3 * PAGE, 1);
  content.reserve(4 * PAGE, PAGE);
  const space = () => [0, 2, 3].map((page) => content.spaceAt(page * PAGE, 9 * PAGE) / PAGE);
  expect(space()).toEqual([2, 0, 2]);
  content.truncate(1);
  expect(space()).toEqual([1, 0, 0]);
});
