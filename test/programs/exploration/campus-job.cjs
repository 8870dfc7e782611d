// A job that fails while the users explore.
setTimeout(() => {
  throw new Error('no input');
}, 11_000);
