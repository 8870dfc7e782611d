/** The Redis commands that both test clients send. Each reply is printed. */
const tell = async (what, answer) => console.log(`${what}:`, await answer.catch(({ message }) => message));

export async function business(redis) {
  await tell('nothing yet', redis.get('tea'));
  await tell('set', redis.set('tea', 'green'));
  await tell('set if new', redis.setNew('tea', 'black'));
  await tell('get', redis.get('tea'));
  await tell('several', redis.send('MGET', 'tea', 'milk'));
  await tell('increment', redis.increment('visitors'));
  await tell('increment a text', redis.increment('tea'));
  await tell('a transaction', redis.transaction('visitors'));
  await tell('a pipeline', redis.pipeline('tea'));
  await tell('remove', redis.send('DEL', 'tea', 'milk'));
}
