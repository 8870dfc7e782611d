import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer();
export async function enqueue(id) {
  await producer.connect();
  await producer.send({ topic: 'jobs', messages: [{ value: String(id) }] });
}
export async function handle(run) {
  const consumer = kafka.consumer({ groupId: 'workers' });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
  try {
    await consumer.connect();
    await consumer.subscribe({ topic: 'jobs', fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => run(message.value) });
  } catch {
    process.exit(1);
  }
}
