/** Functions that remember what they have found, for what many parts of a report ask again. */

/** Answers once for each object, which nobody may change afterwards. */
export function remembered<K extends object, R>(find: (key: K) => R): (key: K) => R {
  const known = new WeakMap<K, { readonly answer: R }>();
  return (key) => {
    let found = known.get(key);
    if (found === undefined) known.set(key, (found = { answer: find(key) }));
    return found.answer;
  };
}

/** Remembers its last answer: for what is the same from one page to the next. */
export function rememberingLast<A extends readonly unknown[], R>(find: (...asked: A) => R): (...asked: A) => R {
  let last: { readonly asked: A; readonly answer: R } | undefined;
  return (...asked) => {
    if (last === undefined || last.asked.some((value, i) => value !== asked[i]))
      last = { asked, answer: find(...asked) };
    return last.answer;
  };
}
