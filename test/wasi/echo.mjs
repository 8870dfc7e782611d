/** Echoes its input. With the argument `once`, it stops reading after the first line. */
import { createInterface } from 'node:readline';

const [, , mode] = process.argv;
if (mode === 'iterate') for await (const chunk of process.stdin.pause()) process.stdout.write(chunk);

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  console.log(line);
  if (mode === 'once') lines.close();
});
