import createSubscriber from 'pg-listen';

const subscriber = createSubscriber({ connectionString: 'postgres://postgres@db/postgres' });
function exit(error) {
  console.error(error.message);
  process.exit(1);
}
subscriber.events.on('error', exit);
await subscriber.connect().catch(exit);
export const publish = (id) => subscriber.notify('news', id);
export function subscribe(receive) {
  subscriber.notifications.on('news', receive);
  return subscriber.listenTo('news').catch(exit);
}
