const { randomUUID } = require('node:crypto');
const { promisify } = require('node:util');
const mqtt = require('mqtt');

const log = (error) => console.log(error.message);
const client = mqtt.connect('mqtt://broker', { clientId: 'meter', clean: false, keepalive: 5, connectTimeout: 3000 });
client.on('error', log);
const publish = promisify(client.publish.bind(client));

setInterval(() => {
  const id = randomUUID();
  orrery.operation({ f: 'report', input: id }, async () => void (await publish('readings', id, { qos: 2 }))).catch(log);
}, 500);
