#!/bin/sh
set -eu
export LOG_LEVEL="${LOG_LEVEL:-info}"
case "$1" in
  web) exec node web.js ;;
  worker) exec node worker.js $QUEUES ;;
esac
exec "$@"
