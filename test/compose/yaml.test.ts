/** YAML that Compose accepts, although the standard does not. */
import { expect, test } from '@jest/globals';
import { documentsOf } from '../../project/base/sources.ts';

const read = (value) =>
  documentsOf({ name: 'c.yaml', text: `api:\n  a: ${value}\n  z: "end"\n` }, () => {})[0].data.api;

test.each([
  ['"node\n  api.js"', 'node api.js'],
  ["'it''s\r\nb: c\r\n\r\nd'# note", "it's b: c\nd"],
  ['"a \\"\nb \\\nc"', 'a " b c'],
  ['&list [\n  "a\nb",# note\nc, {d: e}\n]', ['a b', 'c', { d: 'e' }]],
  ['\n  - "a\n  b"\n  - "c\n  d"', ['a b', 'c d']],
  ['\n    - "3000:3000"# web', ['3000:3000']],
  ['|\n    "a"# b\n    "c', '"a"# b\n"c\n'],
  ['a"#b', 'a"#b'],
])('%j is %j', (text, a) => expect(read(text)).toEqual({ a, z: 'end' }));

test.each([
  ['"node', 2],
  ['[a, b', 3],
  ['"a\n  b"\n  a: again', 4],
])('%j is rejected at line %i', (text, line) => expect(() => read(text)).toThrow(`c.yaml:${line}:`));
