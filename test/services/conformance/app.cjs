// Turns `/write/<value>` and `/read` into one call to the machine `store`. The clients keep their connections.
const http = require('node:http');
const net = require('node:net');
const tls = require('node:tls');

async function call(url, init) {
  const response = await fetch(url, init);
  await response.text();
  if (!response.ok) throw new Error(`status ${response.status}`);
}

/** Returns a function that sends bytes, if it gets any, and waits for the server's next write. */
function exchangeOn(socket) {
  socket.on('error', () => {});
  return (bytes) =>
    new Promise((resolve, reject) => {
      socket.removeAllListeners('close').once('close', reject).once('data', resolve);
      if (bytes !== undefined) socket.write(bytes);
    });
}

const sqs = (action, input) =>
  call('http://store/', {
    method: 'POST',
    headers: { 'x-amz-target': `AmazonSQS.${action}` },
    body: JSON.stringify({ QueueUrl: 'items', ...input }),
  });

const web = (origin) => ({
  write: (value) => call(`${origin}/items`, { method: 'POST', body: value }),
  read: () => call(`${origin}/items`),
});

const clients = {
  postgres() {
    const pool = new (require('pg').Pool)({ host: 'store', user: 'postgres', idleTimeoutMillis: 0 });
    pool.on('error', () => {});
    return {
      write: (value) => pool.query(`insert into items (value) values ('${value}')`),
      read: () => pool.query('select * from items where id > $1', [0]),
    };
  },
  redis() {
    const client = new (require('ioredis'))({ host: 'store', maxRetriesPerRequest: 0 }).on('error', () => {});
    return { write: (value) => client.rpush('items', value), read: () => client.lrange('items', 0, -1) };
  },
  mail: () => ({
    async write(value) {
      const plain = net.connect(587, 'store');
      const negotiate = exchangeOn(plain);
      await negotiate();
      await negotiate('STARTTLS\r\n');
      const socket = tls.connect({ socket: plain, servername: 'store' });
      const send = exchangeOn(socket);
      for (const line of ['EHLO app', 'MAIL FROM:<a@x.test>', 'RCPT TO:<b@x.test>', 'DATA']) await send(`${line}\r\n`);
      await send(`Subject: ${value}\r\n\r\ntext\r\n.\r\n`);
      socket.end();
    },
  }),
  stub: () => web('https://store'),
  program: () => web('http://store'),
  go: () => ({ write: () => call('http://store/200/1ms') }),
  s3: () => ({
    write: (value) => call(`http://store/items/${value}`, { method: 'PUT', body: value }),
    read: () => call('http://store/items?list-type=2'),
  }),
  sqs: () => ({
    write: (value) => sqs('SendMessage', { MessageBody: value }),
    read: () => sqs('ReceiveMessage', { VisibilityTimeout: 0 }),
  }),
  kafka() {
    const frames = JSON.parse(process.env.FRAMES);
    let socket;
    let exchange;
    const send = (name) => {
      if (socket?.destroyed !== false) exchange = exchangeOn((socket = net.connect(9092, 'store')));
      return exchange(Buffer.from(frames[name], 'base64'));
    };
    return { write: send, read: () => send('read') };
  },
};

const client = clients[process.argv[2]]();
http
  .createServer(({ url }, response) => {
    const [, action, value] = url.split('/');
    client[action](value).then(
      () => response.end('ok'),
      () => response.end('failed'),
    );
  })
  .listen(80);
