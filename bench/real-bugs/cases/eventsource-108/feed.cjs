const { createServer } = require('node:http');

const CITIES = ['Zürich', 'London', '東京', 'São Paulo'];

createServer((request, response) => {
  let id = Number(request.headers['last-event-id'] ?? 0);
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  const timer = setInterval(() => {
    const data = JSON.stringify({ city: CITIES[++id % CITIES.length], temperature: `${id % 30} °C` });
    response.write(`id: ${id}\ndata: ${data}\n\n`);
  }, 250);
  response.on('close', () => clearInterval(timer));
}).listen(80);
