import { beforeEach } from '@jest/globals';

/** Like `beforeAll`, which our runner also calls if it skips every test of the group. This hook then does not run. */
export function beforeFirst(prepare) {
  let prepared;
  beforeEach(() => (prepared ??= Promise.resolve().then(prepare)));
}
