import { aws } from '../../entries/programs.ts';

/** Neither MinIO nor moto has the random behaviour of AWS. */
const cloud = aws({ rareBehaviour: 0, duplicates: 0, reorder: 0 });
const probing = (main) => () => ({ programs: { cloud, probe: { main, args: ['http://cloud:4566'] } } });

export const s3 = probing('probes/s3.mjs');
export const sqs = probing('probes/sqs.mjs');
