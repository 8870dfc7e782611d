const { io } = require('socket.io-client-4.7.5');

const socket = io('http://hub', { transports: ['websocket'], timeout: 3000 });

// Missed messages arrive before the `connect` event.
let isRecovering = true;
let connections = 0;
socket.on('connect', () => {
  isRecovering = false;
  connections++;
});
socket.on('disconnect', () => (isRecovering = true));

const recoveredIn = new Map();
socket.on('headline', ({ id }) => {
  void orrery.operation({ f: 'show', input: id }, async () => {});
  if (!isRecovering) return;
  if (recoveredIn.get(id) < connections) orrery.publish({ wrong: `two recoveries delivered headline ${id}` });
  recoveredIn.set(id, connections);
});
