import { test } from '@jest/globals';

/** Like `test.each`, but CI runs only every `n`th row, starting with the first. The others get the tag `@long`. */
export const oneIn =
  (n, rows) =>
  (title, ...rest) => {
    for (const [i, row] of rows.entries()) test.each([row])(i % n === 0 ? title : `${title} @long`, ...rest);
  };
