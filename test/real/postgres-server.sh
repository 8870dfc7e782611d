# Runs PostgreSQL on a small tmpfs, and injects the fault that each line of the input names. It ends with its input.
# It must run in network and mount namespaces of its own. Arguments: an empty folder, and the server's options.
# AS_USER is the command that drops root.
set -e
folder=$1 options=$2
mount -t tmpfs -o size=256m tmpfs "$folder"
cd "$folder"
start() { $AS_USER pg_ctl -s -w -D data -l /dev/null -o "-k $folder $options" start; }
stop() { $AS_USER pg_ctl -s -w -D data -m "$1" stop; }
$AS_USER initdb -D data -U postgres -A trust --no-locale --no-sync >/dev/null
echo 'host all all 192.0.2.0/24 trust' >>data/pg_hba.conf
trap 'stop immediate' EXIT
start
echo ready
while read -r fault; do
  case $fault in
    terminate) stop fast; start ;;
    kill)
      # This much WAL makes the recovery long enough for a client on a busy machine to meet it.
      psql -Xq -h "$folder" -U postgres -c 'create table ballast as select generate_series(1, 1000000)'
      stop immediate; sleep 2; start ;;
    fill) cat /dev/zero >filler 2>/dev/null || true ;;
    free) rm filler ;;
  esac
done
