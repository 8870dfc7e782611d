/** Waits for a notification that never comes. */
const cells = new Int32Array(new SharedArrayBuffer(4));
if (process.env.LOOP) for (;;) Atomics.wait(cells, 0, 0, 1000);
try {
  Atomics.wait(cells, 0, 0);
} catch (error) {
  console.log(error.code);
}
