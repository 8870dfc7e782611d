/** Writes small designs with one leaderless store. */
export const ring = (fields, checks, more = '', users = 'keys: 20, reads: 50%', call = '') => `
components:
  users: { type: clients, rate: 30/s, ${users}, calls: { db: { ${call} } } }
  db: { type: ${fields} }
checks: { ${checks} }
${more}`;

export const WRITERS = 'keys: 1000, skew: uniform, reads: 0%, until: 4s';
export const FORMS = ['quorum store', 'cassandra'];
