import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { GetObjectCommand, paginateListObjectsV2, PutObjectCommand, S3 } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { getSignedUrl } from '@aws-sdk/s3-request-presigner';

const s3 = new S3({});
const Bucket = 'files';
const at = (Key, more) => ({ Bucket, Key, ...more });
const read = async (Key, more, client = s3) => (await client.getObject(at(Key, more))).Body.transformToString();
const fails = (promise, name) => assert.rejects(promise, { name });
const md5 = (bytes) => createHash('md5').update(bytes).digest();

for (const options of [
  {},
  { region: 'us-east-1', forcePathStyle: true },
  { endpoint: 'http://storage' },
  { endpoint: 'https://storage' },
  { endpoint: 'http://storage:9000', forcePathStyle: true },
  { endpoint: 'http://s3.storage:4566' },
])
  assert.equal(await read('seed.txt', {}, new S3(options)), 'seed');
console.log('endpoints');

const odd = 'a b+c/../é&<%.txt';
await s3.putObject(
  at(odd, { Body: '0123456789', ContentType: 'text/plain', Metadata: { owner: 'ann' }, Tagging: 'k=v' }),
);
const head = await s3.headObject(at(odd));
assert.deepEqual([head.ContentLength, head.ContentType, head.Metadata], [10, 'text/plain', { owner: 'ann' }]);
assert.equal(head.ETag, `"${md5('0123456789').toString('hex')}"`);
for (const [range, text] of Object.entries({ '2-4': '234', '8-': '89', '-3': '789', '9-99': '9' }))
  assert.equal(await read(odd, { Range: `bytes=${range}` }), text);
await fails(read(odd, { Range: 'bytes=10-' }), 'InvalidRange');
await fails(read('none'), 'NoSuchKey');
await fails(s3.headObject(at('none')), 'NotFound');
await fails(read('x', { Bucket: 'other' }), 'NoSuchBucket');
await s3.copyObject(at('copy', { CopySource: encodeURIComponent(`files/${odd}`) }));
assert.deepEqual((await s3.getObjectTagging(at('copy'))).TagSet, [{ Key: 'k', Value: 'v' }]);
for (const ChecksumAlgorithm of ['CRC32', 'CRC32C', 'SHA256']) {
  const Body = Readable.from([Buffer.from('ab'), Buffer.from('\r\nc')]);
  await s3.putObject(at('stream', { Body, ContentLength: 5, ChecksumAlgorithm }));
  assert.equal(await read('stream'), 'ab\r\nc');
}
await fails(s3.putObject(at('bad', { Body: 'x', ChecksumCRC32: 'AAAAAA==' })), 'BadDigest');
await fails(s3.deleteBucket({ Bucket }), 'BucketNotEmpty');
await fails(s3.createBucket({ Bucket }), 'BucketAlreadyOwnedByYou');
await fails(s3.getBucketCors({ Bucket }), 'NoSuchCORSConfiguration');
const CORSRules = [{ AllowedMethods: ['GET'], AllowedOrigins: ['*'] }];
await s3.putBucketCors({ Bucket, CORSConfiguration: { CORSRules } });
assert.deepEqual((await s3.getBucketCors({ Bucket })).CORSRules, CORSRules);
const Filter = { Key: { FilterRules: [{ Name: 'Prefix', Value: 'unused/' }] } };
const QueueConfigurations = [
  { Id: 'a', QueueArn: 'arn:aws:sqs:eu-west-1:000000000000:q', Events: ['s3:ObjectRemoved:*'], Filter },
];
await s3.putBucketNotificationConfiguration({
  Bucket,
  NotificationConfiguration: { QueueConfigurations },
  SkipDestinationValidation: true,
});
assert.deepEqual((await s3.getBucketNotificationConfiguration({ Bucket })).QueueConfigurations, QueueConfigurations);
console.log('objects');

await assert.rejects(read(odd, { IfNoneMatch: head.ETag }), (error) => error.$metadata.httpStatusCode === 304);
await fails(read(odd, { IfMatch: '"0"' }), 'PreconditionFailed');
await fails(s3.putObject(at(odd, { Body: 'x', IfNoneMatch: '*' })), 'PreconditionFailed');
await fails(s3.putObject(at('none', { Body: 'x', IfMatch: head.ETag })), 'NoSuchKey');
await s3.putObject(at(odd, { Body: 'x', IfMatch: head.ETag }));
const claim = (_, i) =>
  s3.putObject(at('lock', { Body: `${i}`, IfNoneMatch: '*' })).then(
    () => 200,
    (error) => error.$metadata.httpStatusCode,
  );
const statuses = await Promise.all(Array.from({ length: 10 }, claim));
assert.deepEqual([statuses.filter((one) => one === 200).length, new Set(statuses)], [1, new Set([200, 409, 412])]);
console.log('conditions');

const keys = ['d/a', 'd/b/1', 'd/b/2', 'd/c'];
for (const key of keys) await s3.putObject(at(key, { Body: key }));
const pages = [];
for await (const page of paginateListObjectsV2({ client: s3, pageSize: 2 }, { Bucket, Prefix: 'd/', Delimiter: '/' }))
  pages.push([...page.Contents, ...(page.CommonPrefixes ?? [])].map(({ Key, Prefix }) => Key ?? Prefix));
assert.deepEqual(pages, [['d/a', 'd/b/'], ['d/c']]);
assert.equal((await s3.listObjects({ Bucket, Prefix: 'd/', Marker: 'd/b/1' })).Contents.length, 2);
const { Deleted } = await s3.deleteObjects({ Bucket, Delete: { Objects: [...keys, odd].map((Key) => ({ Key })) } });
assert.deepEqual(
  Deleted.map(({ Key }) => Key),
  [...keys, odd],
);
console.log('listing');

const parts = [Buffer.alloc(5 << 20, 'a'), Buffer.from('tail')];
const done = await new Upload({ client: s3, params: at('large', { Body: Readable.from(parts) }) }).done();
assert.equal(done.ETag, `"${md5(Buffer.concat(parts.map(md5))).toString('hex')}-2"`);
assert.equal(await read('large', { PartNumber: 2 }), 'tail');
const { UploadId } = await s3.createMultipartUpload(at('small'));
const Parts = [];
for (const PartNumber of [1, 2])
  Parts.push({ PartNumber, ETag: (await s3.uploadPart(at('small', { UploadId, PartNumber, Body: 'x' }))).ETag });
const complete = (list) => s3.completeMultipartUpload(at('small', { UploadId, MultipartUpload: { Parts: list } }));
await fails(complete(Parts), 'EntityTooSmall');
await fails(complete(Parts.toReversed()), 'InvalidPartOrder');
assert.equal((await s3.listParts(at('small', { UploadId }))).Parts.length, 2);
assert.equal((await s3.listMultipartUploads({ Bucket })).Uploads[0].UploadId, UploadId);
await s3.abortMultipartUpload(at('small', { UploadId }));
await s3.abortMultipartUpload(at('small', { UploadId }));
await fails(s3.abortMultipartUpload(at('other', { UploadId })), 'NoSuchUpload');
await fails(complete(Parts), 'NoSuchUpload');

await s3.putObject(at('a b', { Body: '0123456789' }));
const joined = at('joined', { UploadId: (await s3.createMultipartUpload(at('joined'))).UploadId });
const copyPart = async (PartNumber, CopySource, more) => ({
  PartNumber,
  ETag: (await s3.uploadPartCopy({ ...joined, PartNumber, CopySource, ...more })).CopyPartResult.ETag,
});
await fails(copyPart(1, 'files/a%2Bb'), 'NoSuchKey');
await fails(copyPart(1, 'files/a+b', { CopySourceRange: 'bytes=5-10' }), 'InvalidArgument');
await fails(copyPart(1, 'files/a+b', { CopySourceIfMatch: '"0"' }), 'PreconditionFailed');
const copied = [await copyPart(1, 'files/large'), await copyPart(2, 'files/a+b', { CopySourceRange: 'bytes=2-4' })];
await s3.completeMultipartUpload({ ...joined, MultipartUpload: { Parts: copied } });
assert.equal(await read('joined', { Range: 'bytes=-7' }), 'tail234');
const attributes = await s3.getObjectAttributes(at('joined', { ObjectAttributes: ['ObjectSize', 'ObjectParts'] }));
assert.deepEqual([attributes.ObjectSize, attributes.ObjectParts.TotalPartsCount], [(5 << 20) + 7, 2]);
console.log('multipart');

await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } });
const first = await s3.putObject(at('v', { Body: 'one' }));
await s3.putObject(at('v', { Body: 'two' }));
const marker = await s3.deleteObject(at('v'));
await fails(read('v'), 'NoSuchKey');
assert.equal(await read('v', { VersionId: first.VersionId }), 'one');
const { Versions, DeleteMarkers } = await s3.listObjectVersions({ Bucket, Prefix: 'v' });
assert.deepEqual([Versions.length, DeleteMarkers[0].IsLatest], [2, true]);
await s3.deleteObject(at('v', { VersionId: marker.VersionId }));
assert.equal(await read('v'), 'two');
console.log('versions');

const put = await getSignedUrl(s3, new PutObjectCommand(at('signed')), { expiresIn: 2 });
assert.equal((await fetch(put, { method: 'PUT', body: 'by URL' })).status, 200);
const get = await getSignedUrl(s3, new GetObjectCommand(at('signed')), { expiresIn: 2 });
assert.equal(await (await fetch(get)).text(), 'by URL');
assert.equal((await fetch(get.replace('/signed?', '/v?'))).status, 403);
assert.equal((await fetch(get, { method: 'DELETE' })).status, 403);
await sleep(2_100);
assert.equal((await fetch(get)).status, 403);
console.log('presigned');
