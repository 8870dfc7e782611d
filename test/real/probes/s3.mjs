// Prints how an S3 server handles failed preconditions, broken uploads and altered presigned requests.
import { connect } from 'node:net';
import { call, postForm, presign, send, show, upload } from './aws-client.mjs';

const put = (key, headers) => call('PUT', `/probe/${key}`, headers, 'text');
await call('PUT', '/probe');
for (const key of ['one', 'two', 'a%20%2B%28%C3%A9%29']) await put(key);

const link = presign('GET', '/probe/one');
show('presigned, other key', await send('GET', link.replace('/one', '/two')));
show('presigned', await send('GET', link));
show('presigned, encoded key', await send('GET', presign('GET', '/probe/a%20%2B%28%C3%A9%29')));
show('presigned, other method', await send('DELETE', link));
show('presigned, longer expiry', await send('GET', link.replace('Expires=300', 'Expires=900')));
show('presigned, added parameter', await send('GET', `${link}&response-content-type=a`));
show('presigned, no signature', await send('GET', link.replace(/&X-Amz-Signature=\w+/, '')));
show('presigned, escaped for HTML', await send('GET', link.replaceAll('&', '&amp;')));
show('presigned, cut', await send('GET', link.split('&')[0]));
show('presigned, no expiry', await send('GET', link.replace('&X-Amz-Expires=300', '')));
show('presigned, expired', await send('GET', presign('GET', '/probe/one', {}, 600)));
const png = { 'content-type': 'image/png' };
const typed = presign('PUT', '/probe/image', png);
show('presigned, signed header', await send('PUT', typed, png, 'x'));
show('presigned, other header value', await send('PUT', typed, { 'content-type': 'text/html' }, 'x'));
show('presigned, unsigned metadata', await send('PUT', typed, { ...png, 'x-amz-meta-a': 'b' }, 'x'));
show('form', await postForm('probe', 'form', 'form'));
show('form, other policy', await postForm('probe', 'other', 'form'));
show('clock an hour behind', await call('GET', '/probe/one', {}, '', { age: 3_600 }));

show('create twice', await put('one', { 'if-none-match': '*' }));
show('outdated ETag', await put('one', { 'if-match': '"0"' }));
show('If-Match without an object', await put('none', { 'if-match': '"0"' }));
show('wrong MD5', await put('damaged', { 'content-md5': Buffer.alloc(16).toString('base64') }));
show('read after a wrong MD5', await call('GET', '/probe/damaged'));
show('range after the end', await call('GET', '/probe/one', { range: 'bytes=50-' }));
show('delete without an object', await call('DELETE', '/probe/absent'));
show('delete a bucket with objects', await call('DELETE', '/probe'));
show('missing bucket', await call('GET', '/absent/one'));
const { headers } = await call('HEAD', '/probe/one', { 'x-amz-checksum-mode': 'ENABLED' });
show('default checksum', 'x-amz-checksum-crc64nvme' in headers);

const { hostname, host, port, pathname, search } = new URL(presign('PUT', '/probe/one'));
const half = `PUT ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\nContent-Length: 8\r\n\r\nhalf`;
await new Promise((resolve) => connect(port, hostname).end(half).resume().on('error', resolve).on('close', resolve));
show('read after half an overwrite', (await call('GET', '/probe/one')).text);

const small = await upload('/probe/parts', ['a', 'b']);
show('read before the completion', await call('GET', '/probe/parts'));
show('small first part', await small.complete());
show('abort', await call('DELETE', small.url));
show('complete after an abort', await small.complete());
show('wrong object size', await (await upload('/probe/sized', ['abc'])).complete({ 'x-amz-mp-object-size': '4' }));
show('right object size', await (await upload('/probe/sized', ['abc'])).complete({ 'x-amz-mp-object-size': '3' }));
show('complete over an object', await (await upload('/probe/one', ['a'])).complete({ 'if-none-match': '*' }));
