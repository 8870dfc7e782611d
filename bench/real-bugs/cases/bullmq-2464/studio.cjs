const { FlowProducer } = require('bullmq');

const log = (error) => console.log(error.message);
const flows = new FlowProducer({ connection: { host: 'store', keepAlive: 5000 } }).on('error', log);
const clip = (name) => ({ name, queueName: 'clips', opts: { failParentOnFailure: true } });
const film = { name: 'film', queueName: 'films', children: [clip('intro'), clip('story')] };

setInterval(() => flows.add(film).catch(log), 3000);
