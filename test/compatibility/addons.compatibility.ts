import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';

const cwd = fileURLToPath(new URL('addons', import.meta.url));
const real = (...args) => execFileSync(process.execPath, args, { cwd, encoding: 'utf8' }).trimEnd().split('\n');

async function simulated(main, ...args) {
  const { lines, diagnostics } = await simulate(cwd, { app: { main, args } });
  expect(diagnostics).toContainEqual(expect.objectContaining({ code: 'substitute' }));
  return lines();
}

async function expectCompatible(name) {
  const hashes = [real('probe.mjs', name)[0], (await simulated('probe.mjs', name))[0]];
  const expected = real('probe.mjs', name, ...hashes).slice(1);
  expect(expected.slice(0, 5)).toEqual(['false', 'true', 'false', 'true', 'false']);
  expect((await simulated('probe.mjs', name, ...hashes)).slice(1)).toEqual(expected);
  const lowered = await simulated('low-cost.mjs', name);
  expect(lowered.map((hash) => /\$04\$|m=2048/.test(hash))).toEqual([true, false, false, false, true]);
  for (const verify of [real, simulated])
    expect(await verify('low-cost.mjs', name, ...lowered)).toEqual(Array(5).fill('true'));
}

test('bcrypt: the same hashes as its addon', () => expectCompatible('bcrypt'));
test('bcryptjs: the same hashes as without the cache', () => expectCompatible('bcryptjs'));
test('argon2: the same hashes as its addon', () => expectCompatible('argon2'));
test('@node-rs/bcrypt: the same hashes as its addon', () => expectCompatible('@node-rs/bcrypt'));
test('@node-rs/argon2: the same hashes as its addon', () => expectCompatible('@node-rs/argon2'));

test('sharp: buffers, files and streams pass through a stand-in', async () => {
  const image = createRequire(import.meta.url)('sharp')({
    create: { width: 7, height: 3, channels: 3, background: 'red' },
  });
  const images = [];
  for (const format of ['png', 'jpeg', 'gif'])
    images.push((await image.toFormat(format).toBuffer()).toString('base64'));
  expect(await simulated('sharp.mjs', ...images)).toEqual(real('sharp.mjs', ...images));
});
