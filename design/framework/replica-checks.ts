/** The checks of replicated stores. */
import type { Check, Micros } from '../../sim/index.ts';
import { onePrimary, type OnePrimaryOptions } from '../checks/one-primary.ts';
import { replicaConvergence, type ReplicaConvergenceOptions } from '../checks/replica-convergence.ts';
import type { Field } from '../core/field.ts';
import type { ReplicationKind } from '../observation/replica-readers.ts';
import { ownWrites, shardsOfSubject, type ComponentCheck, type Subject } from './component-checks.ts';
import { REPLICAS } from './replication.ts';
import { defined, refsOf } from './site.ts';

const optionsOf = (subject: Subject): Pick<OnePrimaryOptions, 'name' | 'groups'> => ({
  name: subject.name,
  groups: shardsOfSubject(subject).map(({ name }) => refsOf(subject, name)),
});

export const convergenceOf = (subject: Subject, store: ReplicaConvergenceOptions['store']): Check =>
  subject
    .use({ replicaConvergence })
    .replicaConvergence({ ...optionsOf(subject), store, within: subject.target as Micros });

export const leaderChecks = (store: ReplicationKind, requires?: Field): Readonly<Record<string, ComponentCheck>> => ({
  convergence: { ...defined({ requires }), traffic: ownWrites, build: (subject) => convergenceOf(subject, store) },
  primaries: {
    ...defined({ requires }),
    build: (subject) => subject.use({ onePrimary }).onePrimary({ ...optionsOf(subject), store }),
  },
});

export const REPLICA_CHECKS = leaderChecks('primary', REPLICAS);
