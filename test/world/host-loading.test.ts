import { beginLoading } from '../../sim/world/host/loading.ts';

function whileLoading(read) {
  const end = beginLoading();
  try {
    return read();
  } finally {
    end();
  }
}

test('modules load with the same date and random numbers every time, and the host is real afterwards', () => {
  const read = () => [Date.now(), Math.random(), crypto.randomUUID()];
  const first = whileLoading(read);
  expect(whileLoading(read)).toEqual(first);
  expect(read().map((value, i) => value === first[i])).toEqual([false, false, false]);
});
