// Each second, it reads a charge and creates one twice with the same idempotency key.
setInterval(async () => {
  const post = { method: 'POST', headers: { 'idempotency-key': 'k' }, body: '{"cents":5}' };
  await fetch('http://service/charges/1');
  const ids = [];
  for (let i = 0; i < 2; i++) ids.push(await (await fetch('http://service/users/7/charges?live=1', post)).text());
  console.log(ids.join(' '));
}, 1000);
