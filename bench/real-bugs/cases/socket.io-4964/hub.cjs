const { Server } = require('socket.io');

const hub = new Server(80, { serveClient: false, pingInterval: 5000, pingTimeout: 5000 });
hub.on('connection', (socket) => socket.on('reading', (id, acknowledge) => acknowledge(id)));
