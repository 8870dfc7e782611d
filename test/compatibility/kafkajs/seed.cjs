// Creates a topic, sends the numbers below 20 in a transaction, and exits.
const { kafka, untilDone } = require('./client.cjs');

(async () => {
  const producer = kafka.producer({ transactionalId: 'seed' });
  await kafka.admin().createTopics({ topics: [{ topic: 'orders' }] });
  await untilDone(() => producer.connect());
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: Array.from({ length: 20 }, (_, n) => ({ value: String(n) })) });
  await transaction.commit();
  process.exit(0);
})();
