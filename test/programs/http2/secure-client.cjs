const http2 = require('node:http2');
const { text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

async function main() {
  await sleep(100);
  const client = http2.connect('https://server:8080');
  console.log(await text(client.request()), client.alpnProtocol);
  client.ping((_, duration) => {
    console.log(duration);
    client.close();
  });
  await new Promise((resolve) => client.on('close', resolve));
  require('node:https').get('https://server:8080', { agent: false }, async (response) =>
    console.log(await text(response)),
  );
}

main();
