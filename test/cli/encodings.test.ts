/** Input files may be in any encoding that common editors write. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readFaults } from '../../cli/args/parse-faults.ts';
import { readRepro } from '../../harness/load/read-repro.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('encodings');

const save = (bytes: Uint8Array): string => {
  const path = join(folder, 'file.json');
  writeFileSync(path, bytes);
  return path;
};

describe('a fault file', () => {
  const text = JSON.stringify([{ kind: 'crash', node: 'Köln', at: '2s', for: '1s' }]);

  test.each<[string, Uint8Array]>([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('is read in %s', (_name, bytes) => {
    expect(readFaults(save(bytes))).toMatchObject([{ kind: 'crash', node: 'Köln' }]);
  });

  test('in a Windows code page is rejected', () => {
    expect(() => readFaults(save(Buffer.from(text, 'latin1')))).toThrow(
      /--faults: got ".*", expected UTF-8 or UTF-16 text/,
    );
  });
});

test('a repro with a byte order mark is read as JSON', () => {
  expect(() => readRepro(save(Buffer.from('\ufeff{"findings":[]}')))).toThrow('the repro of one finding');
});
