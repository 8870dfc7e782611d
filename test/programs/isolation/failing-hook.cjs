/** Enables an async hook that throws, which is fatal in Node. */
require('node:async_hooks')
  .createHook({
    init() {
      throw new Error('broken hook');
    },
  })
  .enable();
setTimeout(() => console.log('went on'), 1);
