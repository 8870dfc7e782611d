const { Kafka } = require('kafkajs');

const consumer = new Kafka({ brokers: ['kafka:9092'] }).consumer({ groupId: 'billing' });
consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
  if (!restart) orrery.publish({ wrong: `stopped by ${error.name}: ${error.message}` });
});

async function main() {
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async ({ message }) => console.log(message.offset) });
}
main().catch((error) => {
  console.log(error.message);
  process.exit(1);
});
