/** Cancels 1,200 requests in batches of 20, with the given pause in milliseconds between them. */
const http2 = require('node:http2');
const { setTimeout: sleep } = require('node:timers/promises');

async function main() {
  await sleep(100);
  const client = http2.connect('http://server:8080').on('error', Boolean);
  client.on('goaway', (code) => console.log(`goaway ${code}`));
  for (let sent = 0; sent < 1200 && !client.destroyed; sent += 20) {
    const streams = Array.from({ length: 20 }, () => client.request().on('error', Boolean));
    await sleep(2);
    for (const stream of streams) stream.close(http2.constants.NGHTTP2_CANCEL);
    await sleep(Number(process.argv[2]));
  }
  console.log('done');
  client.close();
}

main();
