const mqtt = require('mqtt');

const client = mqtt.connect('mqtt://broker', {
  clientId: 'display',
  keepalive: 3,
  connectTimeout: 3000,
  resubscribe: false,
});
client.on('error', (error) => console.log(error.message));
client.on('connect', () => {
  orrery.publish({ connected: true });
  client.subscribe('time');
});
client.on('close', () => orrery.publish({ connected: false }));
client.on('message', (topic, payload) => orrery.operation({ f: 'read' }, async () => String(payload)));
