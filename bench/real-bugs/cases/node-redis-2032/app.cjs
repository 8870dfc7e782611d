const { createClient } = require('redis');

const log = (error) => console.log(error.message);
const store = createClient({ url: 'redis://store' }).on('error', log);

function receive(page) {
  if (!/^<p>[a-z ]+<\/p>$/.test(page)) orrery.publish({ wrong: 'received a page that was never published' });
  orrery.operation({ f: 'receive' }, async () => page.length);
}

async function start() {
  await store.connect();
  await store.subscribe('pages', receive);
}
start().catch(() => process.exit(1));
