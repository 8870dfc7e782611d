const Redis = require('ioredis');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store').on('error', log);

let last = 0;
async function signIn() {
  const user = `user-${++last}`;
  const replies = await store.pipeline().hset(user, 'name', user).expire(user, 60).hget(user, 'name').exec();
  const [error, name] = replies[2];
  if (error) throw error;
  if (name !== user) orrery.publish({ wrong: `the name of ${user} is ${name}` });
}
setInterval(() => orrery.operation({ f: 'sign-in' }, signIn).catch(log), 500);
