// Stores three objects. Each second, it prints what the service has, and then changes all of it.
const send = (method, path, body) =>
  fetch(`http://service/${path}`, body === undefined ? { method } : { method, body });
const read = async (path) => (await send('GET', path)).text();

for (const key of 'abc') await send('PUT', `files/${key}`, '1');
setInterval(async () => {
  console.log(
    ...(await read('files')).match(/<Key>.*?<\/Key>/g),
    await read('files/a'),
    (await send('HEAD', 'other')).status,
    (await read('files?versioning')).includes('Enabled'),
    (await read('files/c?tagging')).includes('<Tag>'),
  );
  await send('PUT', 'files/a', '{"n":2}');
  await send('DELETE', 'files/b');
  await send('PUT', 'files/c?tagging', '<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>');
  await send('PUT', 'files?versioning', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  await send('PUT', 'files/temporary', '1');
  await send('DELETE', 'files/temporary');
  await send('PUT', 'other');
  await send('PUT', 'other/new', Buffer.of(255));
}, 1000);
