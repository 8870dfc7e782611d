/** Stores for the tests of caches on a rig. */

/** Adds a stub that keeps values in `data`, for the key-value protocol and for generic requests. */
export function storeOn(rig, data = {}) {
  const found = (key) => (key in data ? { found: true, value: data[key] } : { found: false });
  const handlers = {
    get: ({ key }) => found(key),
    put: ({ key, value }) => ((data[key] = value), {}),
    remove: ({ key }) => {
      delete data[key];
      return {};
    },
    add: ({ key, by }) => ({ value: (data[key] = (data[key] ?? 0) + by) }),
    cas: ({ key, from, to }) =>
      (data[key] ?? null) === from ? ((data[key] = to), { swapped: true }) : { swapped: false },
    ask: ({ op, key, operation, value }) =>
      op === 'read'
        ? { by: 'store', value: key in data ? data[key] : null }
        : ((data[key ?? operation] = value), { by: 'store' }),
  };
  const store = rig.stub('store', (message, payload) => handlers[message](payload));
  /** Returns the messages since the last time, with the `op` of a generic request. */
  const takeCalls = () =>
    store.calls
      .splice(0)
      .map(({ message, payload }) => payload.op ?? message)
      .join(' ');
  return Object.assign(store, { data, takeCalls });
}
