import advisoryLock from 'advisory-lock';

const mutex = advisoryLock.default('postgres://postgres@db/postgres')('report');
export const acquire = () => mutex.lock();
export const release = (unlock) => unlock();
