/** The property that random sequences of calls give the same results in a simulated machine and on the real disk. */
import { constants, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import * as fc from 'fast-check';
import { simulate } from '../simulate.ts';
import { makeFolder } from '../../support/folders.ts';
import { perform } from './perform.mjs';

const name = fc.constantFrom('a', 'b', 'é');
// A link always leads downwards, and `..` only follows a name, so no path leaves the temporary folder.
const plain = fc.oneof(
  { weight: 5, arbitrary: name },
  { weight: 3, arbitrary: fc.array(name, { minLength: 2, maxLength: 3 }).map((names) => names.join('/')) },
);
const path = fc.oneof(
  { weight: 8, arbitrary: plain },
  { weight: 1, arbitrary: fc.tuple(plain, fc.constantFrom('/', '/.', '/..', '/../a')).map((parts) => parts.join('')) },
);
const fd = fc.nat(3);
const size = fc.oneof(fc.nat(12), fc.integer({ min: 4090, max: 4100 }), fc.nat(9000));
const position = fc.option(size, { freq: 2 });
const text = fc.constantFrom('', 'x', 'yz', 'ü€');
const { O_CREAT, O_DIRECTORY, O_NOFOLLOW, O_RDWR, O_TRUNC } = constants;
const flags = fc.constantFrom(
  ...['r', 'r+', 'w', 'w+', 'wx', 'a', 'a+'],
  ...[O_DIRECTORY, O_NOFOLLOW, O_CREAT, O_CREAT | O_NOFOLLOW | O_RDWR, O_RDWR | O_TRUNC],
);
// Root ignores permissions, so it can only be compared with an owner who has them all.
const mode = fc.constantFrom(0o700, 0o755, 0o777, ...(process.getuid?.() === 0 ? [] : [0, 0o300, 0o500, 0o600]));

const call = (weight, called, ...args) => ({ weight, arbitrary: fc.tuple(fc.constant(called), ...args) });
const CALL = fc.oneof(
  call(5, 'open', path, flags, mode),
  call(1, 'close', fd),
  call(4, 'write', fd, text, fc.constantFrom(1, 3, 2500), position),
  call(3, 'read', fd, size, position),
  call(2, 'ftruncate', fd, size),
  call(1, 'fstat', fd),
  call(3, 'writeFile', path, text, fc.constantFrom('w', 'a', 'wx')),
  call(3, 'mkdir', path),
  call(2, 'mkdirs', plain),
  call(4, 'rename', path, path),
  call(2, 'link', path, path),
  call(2, 'copyFile', path, path),
  call(3, 'symlink', plain, path),
  call(2, 'chmod', path, mode),
  call(1, 'access', path, fc.nat(7)),
  call(1, 'utimes', path, fc.constantFrom(0, 1.5, 2e9)),
  ...['rmdir', 'unlink'].map((called) => call(2, called, path)),
  ...['readFile', 'readlink', 'realpath', 'readdir', 'stat', 'lstat'].map((called) => call(1, called, path)),
);

export const behavesLikeTheRealDisk = fc.asyncProperty(
  fc.array(CALL, { maxLength: 80, size: 'max' }),
  async (calls) => {
    const folder = makeFolder('files');
    try {
      const box = { main: 'sequence.mjs', args: [JSON.stringify(calls), String(process.umask())] };
      const { states } = await simulate('test/programs/files', { box });
      expect(JSON.parse(states.box.facts.text)).toEqual(JSON.parse(perform(join(folder, 'base'), calls)));
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
