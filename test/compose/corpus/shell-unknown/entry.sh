#!/bin/sh
wait-for-it db:5432
npm ci
dbmate up
export INSTANCE="$(hostname)"
[ -f /data/seeded ] || node seed.js
exec pm2-runtime start web.js
