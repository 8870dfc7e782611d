import { expect, test } from '@jest/globals';
import { cachedClientNodeOf, clientNodeOf } from '../../sim/history/client-groups.ts';

test('cachedClientNodeOf agrees with clientNodeOf after any previous client', () => {
  const clients = ['users', 'users/1', 'users/12', 'users2', 'users2/1', 'user', 'other/1', 'other', 'users/a/b'];
  const nodeOf = cachedClientNodeOf();
  for (const previous of clients) {
    for (const client of clients) {
      nodeOf({ client: previous });
      expect(nodeOf({ client })).toBe(clientNodeOf({ client }));
    }
  }
});
