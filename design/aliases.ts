/** Maps preferred spellings and synonyms to the keys that a `Design` stores. */
const table = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text.split(/[;\n]\s*/).flatMap((entry) => {
      const [key = '', names = ''] = entry.split('=');
      const [scope, stored] = [key.slice(0, key.lastIndexOf('.') + 1), key.slice(key.lastIndexOf('.') + 1)];
      return names.split(',').map((name) => [`${scope}${name}`, stored] as const);
    }),
  );

const KEYS =
  table(`document.run=duration; document.parts=components; document.promises=checks; is=type; expect.broken=violated
type.balancer=load balancer,lb; type.limiter=rate limiter; type.server=service; type.store=kv store; type.database=sql database,db,postgres
type.log=partitioned log,kafka; type.reactor=event handler; type.page reader=paginator; type.cache=redis; type.payments=payment service
type.relay=outbox relay; type.webhooks=webhook sender; type.endpoint=webhook receiver; type.windows=window aggregator; type.processor=log processor
fault.crash=kill; fault.traffic spike=spike; faults.stays=permanent; faults.dies after=crash after; faults.crash=kill; faults.traffic spike=spike
copies=instances; work=service time; cores=cpu; fails=mtbf; repaired=mttr; costs=cost; faults.mtbf=mtbf; faults.mttr=mttr; errors=error rate
call.breaker=circuit breaker; call.cached in=cache; limiter.lets in=rate; holds=capacity; expires=ttl; on miss=single flight
balancer.probes=health check; redeliver=visibility timeout; give up=max attempts; at once=concurrency; takes from=queue; workers.locks=lock
checks tokens=fencing; lag=replication lag; heeds=rollback on; of=target; starts=startup time; tells=publish; follows=source; remembers=checkpoint
monitor.probes=probe interval; repairs=repair time; payments.keys=idempotency keys; relay.reads=mode; relay.every=poll interval
endpoint.answers=ack; numbered=sequence numbers; reacts to=event type; appends=emits; settles=settlement interval; checkpoints=checkpoint interval
idle=idle timeout; slides=slide; lateness=allowed lateness; windows.answers=emit; commits=commit; page reader.lists=source
page reader.by=pagination; rows=page size
on miss.one loads=yes,true; on miss.everybody loads=no,false; tells.by outbox=outbox; reads.table=polling; reads.log=cdc
answers.when stored=after storing; answers.at once=immediately; answers.with checkpoint=on checkpoint; remembers.afterwards=after; remembers.first=before
gaps.remembered=tracked; commits.together=transactional; effects.once each=exactly once; windows.each event once=exactly once
locks.one holder at a time=mutual exclusion`);

export const storedKey = (scope: string, name: string): string =>
  KEYS.get(`${scope}.${name}`) ?? KEYS.get(name) ?? name;
export const storedValue = (scope: string, name: string): string | undefined => KEYS.get(`${scope}.${name}`);
