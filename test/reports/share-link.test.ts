import { deflateRawSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { encodeShareLink, decodeShareLink } from '../../reports/workbench/share.ts';

const text =
  'question: Überlebt der Shop?\ncomponents:\n  users: { type: clients, rate: 250/s, calls: web }\n  web: { type: server }\n';
const design = { file: 'shop.yaml', name: 'shop', text };
const linkOf = (json: unknown): string => `#design=${deflateRawSync(JSON.stringify(json)).toString('base64url')}`;

/** A damaged link must be rejected, unless the damage is only in its padding bits. */
async function expectRejectedOrIntact(link: string): Promise<void> {
  const read = await decodeShareLink(link).catch(() => design);
  expect([link, read]).toEqual([link, design]);
}

test('a link round-trips its design, also without a checksum as in release 0.2.0', async () => {
  expect(await decodeShareLink(await encodeShareLink(design))).toEqual(design);
  expect(await decodeShareLink(linkOf([design.file, design.name, text]))).toEqual(design);
});

test('a link that is truncated at any position is rejected', async () => {
  const link = await encodeShareLink(design);
  for (let length = 2; length < link.length; length++)
    await expect(decodeShareLink(link.slice(0, length))).rejects.toThrow();
});

test('a changed or missing character never produces a different design @slow', async () => {
  const link = await encodeShareLink(design);
  for (let i = '#design='.length; i < link.length; i++)
    for (const other of ['A', 'x', '']) await expectRejectedOrIntact(link.slice(0, i) + other + link.slice(i + 1));
});

test('a link that holds no design, or too large a one, is rejected', async () => {
  for (const json of [null, {}, ['a', 'b'], ['a', 'b', 3]])
    await expect(decodeShareLink(linkOf(json))).rejects.toThrow();
  await expect(decodeShareLink(linkOf(['a', 'b', ' '.repeat(2_000_000)]))).rejects.toThrow('1 MB');
});

test('other fragments are not share links', async () => {
  for (const hash of ['', '#', '#shop', '#designs']) expect(await decodeShareLink(hash)).toBeUndefined();
});
