import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { parseObservations, recorded } from './recording.ts';

/** MinIO and moto are imitations too. Where they differ from the documentation of AWS, the documentation wins. */
const DOCUMENTED = {
  s3: {
    // The list of error codes gives AccessDenied the status 403.
    'presigned, unsigned metadata': '403 AccessDenied',
    // Query-string authentication requires all six parameters. MinIO rejects these two with other codes.
    'presigned, escaped for HTML': '400 AuthorizationQueryParametersError',
    'presigned, cut': '400 AuthorizationQueryParametersError',
    // The user guide on conditional writes.
    'If-Match without an object': '404 NoSuchKey',
    // HeadObject, ChecksumCRC64NVME.
    'default checksum': 'true',
    // CompleteMultipartUpload, MpuObjectSize.
    'wrong object size': '400 InvalidRequest',
  },
  sqs: {
    // The developer guide counts the attributes of a message towards its size.
    'large attributes': 'BatchRequestTooLong',
    // PurgeQueue, errors.
    'purge again': 'PurgeQueueInProgress',
    // The list of common errors.
    'FIFO without a group': 'MissingParameter',
  },
};

test.each(['s3', 'sqs'])('%s behaves as MinIO or moto did, unless AWS documents otherwise @slow', async (name) => {
  const { lines } = await simulate('test/real', `aws-scenarios.ts#${name}`, { duration: '30s' });
  expect(parseObservations(lines('probe'))).toEqual({ ...recorded(name), ...DOCUMENTED[name] });
  for (const [label, value] of Object.entries(DOCUMENTED[name])) expect(recorded(name)[label]).not.toBe(value);
});
