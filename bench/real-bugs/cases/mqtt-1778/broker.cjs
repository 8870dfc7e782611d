const net = require('node:net');
const broker = require('aedes')();

net.createServer(broker.handle).listen(1883);
setInterval(() => broker.publish({ topic: 'time', payload: String(Date.now()) }), 1000);
