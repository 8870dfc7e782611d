import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

withGo(
  'a shared mapping shows later writes, locks conflict, and a writable one is rejected',
  async () => {
    const { lines } = await simulate('test/go/mapping', { a: { main: 'main.go' } });
    expect(lines()).toEqual([
      '"aXcdef\\x00"',
      '"1234" "34"',
      '"aX\\x00\\x00" <nil>',
      '<nil> <nil> <nil>',
      'true',
      '<nil> "aXZ"',
      'true',
    ]);
  },
  300_000,
);
