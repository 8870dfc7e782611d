/** A minimal server for the Redis protocol. It syncs each change to disk before it responds. */
import fs from 'node:fs';
import net from 'node:net';

const LOG = 'counters.log';

const counters = new Map();
if (fs.existsSync(LOG)) {
  for (const line of fs.readFileSync(LOG, 'utf8').split('\n').slice(0, -1)) {
    const [key, value] = JSON.parse(line);
    counters.set(key, value);
  }
}
const log = fs.openSync(LOG, 'a');

function increment(key) {
  const value = (counters.get(key) ?? 0) + 1;
  counters.set(key, value);
  fs.writeSync(log, `${JSON.stringify([key, value])}\n`);
  fs.fsyncSync(log);
  return value;
}

const bulk = (text) => `$${Buffer.byteLength(text)}\r\n${text}\r\n`;

function execute([command, ...args]) {
  switch (command.toUpperCase()) {
    case 'INCR':
      return `:${increment(args[0])}\r\n`;
    case 'GET':
      return counters.has(args[0]) ? bulk(String(counters.get(args[0]))) : '$-1\r\n';
    case 'PING':
      return '+PONG\r\n';
    case 'INFO':
      return bulk('redis_version:7.0.0\r\nloading:0\r\n');
    case 'CLIENT':
    case 'SELECT':
      return '+OK\r\n';
    default:
      return `-ERR unknown command '${command}'\r\n`;
  }
}

/** Parses the first command in `text`. Returns its words and end position, or undefined if it is incomplete. */
function parseCommand(text) {
  let at = 0;
  const line = () => {
    const end = text.indexOf('\r\n', at);
    if (end < 0) return undefined;
    const found = text.slice(at, end);
    at = end + 2;
    return found;
  };
  const count = line();
  if (count === undefined) return undefined;
  const words = [];
  while (words.length < Number(count.slice(1))) {
    const length = line();
    if (length === undefined || text.length < at + Number(length.slice(1)) + 2) return undefined;
    words.push(text.slice(at, at + Number(length.slice(1))));
    at += Number(length.slice(1)) + 2;
  }
  return { words, end: at };
}

net
  .createServer((socket) => {
    let text = '';
    socket.setEncoding('latin1');
    socket.on('error', (error) => console.log(`client disconnected: ${error.code}`));
    socket.on('data', (chunk) => {
      text += chunk;
      for (let next = parseCommand(text); next !== undefined; next = parseCommand(text)) {
        text = text.slice(next.end);
        socket.write(execute(next.words));
      }
    });
  })
  .listen(6379, () => console.log(`ready, with ${counters.size} counters`));
