// Sends one message with STARTTLS, one with implicit TLS, and one in cleartext after two seconds.
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

const host = 'smtp.mail.test';
const [sender = 'a@x.test'] = process.argv.slice(2);
for (const port of [587, 465, 1025]) {
  if (port === 1025) await sleep(2000);
  let socket = (port === 465 ? tls : net).connect({ host, port });
  const reply = () =>
    new Promise((done) =>
      socket
        .removeAllListeners('close')
        .once('data', done)
        .once('close', () => done('end')),
    ).then(String);
  const send = (line) => socket.write(`${line}\r\n`) && reply();
  await reply();
  if (port === 587) {
    await send('STARTTLS');
    socket = tls.connect({ socket, servername: host });
  }
  const codes = [];
  const envelope = [`MAIL FROM:<${sender}>`, 'RCPT TO:<b@x.test>', 'DATA'];
  for (const line of ['EHLO app', 'AUTH LOGIN YQ==', 'Yg==', 'DATA', ...envelope, `Subject: ${port}\r\n\r\n..a\r\n.`])
    codes.push((await send(line)).slice(0, 3));
  console.log(codes.join(' '));
  socket.end();
}
