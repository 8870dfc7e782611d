import { beforeEach } from '@jest/globals';

/** Calls `prepare` once, before the first test that runs. Our runner calls `beforeAll` even if it skips every test. */
export function beforeFirst(prepare) {
  let prepared;
  beforeEach(() => (prepared ??= Promise.resolve().then(prepare)));
}
