// Sends one request at each of the given times, and prints how it ended.
import http from 'node:http';

for (const at of process.env.AT.split(','))
  setTimeout(() => {
    http
      .get(`http://${process.env.TO}`, { agent: false }, (response) =>
        response.on('data', (data) => console.log(`${data}`)),
      )
      .on('error', ({ code }) => console.log(code));
  }, Number(at));
