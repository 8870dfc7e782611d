// Sends each frame at its time on a new connection, and prints the response in Base64 and the time of the close.
const net = require('node:net');

JSON.parse(process.argv[2]).forEach(([seconds, host, frame], i) =>
  setTimeout(() => {
    const socket = net.connect(9092, host).on('error', () => {});
    socket.on('data', (response) => console.log(`${i}: ${response.toString('base64')}`));
    socket.on('end', () => console.log(`${i} closed: ${Math.round(process.uptime())}`));
    socket.write(Buffer.from(frame, 'base64'));
  }, seconds * 1_000),
);
